apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata:
  name: pod-deletion-refused
  labels: [measured]
description: |
  The deletion of a VM's outdated pod is rejected once, with KubeVirt scripted. The
  preceding update recorded the change as applied, so later reconciles leave the pod.
  KubeVirt is not simulated: the scenario makes its writes, and nothing else triggers
  the controller.
given:
  fixtures: [deckhouse/cluster]
  objects:
    - apiVersion: kubevirt.io/v1
      kind: VirtualMachineInstance
      metadata: {name: vm, namespace: default, uid: vmi-1, finalizers: [foregroundDeleteVirtualMachine]}
      spec: {domain: {devices: {}, resources: {requests: {cpu: "1", memory: 1Gi}, limits: {cpu: "1", memory: 1Gi}}}}
      status:
        phase: Scheduling
        activePods: {pod-1: ""}
        conditions: [{type: PodScheduled, status: "False", reason: Unschedulable}]
    - apiVersion: v1
      kind: Pod
      metadata:
        name: vm-pod
        namespace: default
        uid: pod-1
        labels: {kubevirt.io: virt-launcher, kubevirt.io/created-by: vmi-1, vm.kubevirt.io/name: vm}
        ownerReferences: [{apiVersion: kubevirt.io/v1, kind: VirtualMachineInstance, name: vm, uid: vmi-1, controller: true}]
      spec:
        containers: [{name: compute, image: virt-launcher}]
        nodeSelector: {kubevirt.io/schedulable: "true", zone: nowhere}
      status:
        phase: Pending
        conditions: [{type: PodScheduled, status: "False", reason: Unschedulable}]
controllers:
  - {name: virtualization-controller, type: deckhouse}
timeline:
  - name: created
    at: 1s
    apply:
      apiVersion: virtualization.deckhouse.io/v1alpha2
      kind: VirtualMachine
      metadata: {name: vm, namespace: default, uid: vm-1}
      spec:
        runPolicy: AlwaysOn
        virtualMachineClassName: generic
        cpu: {cores: 1}
        memory: {size: 1Gi}
        blockDeviceRefs: [{kind: VirtualDisk, name: vm}]
        nodeSelector: {zone: nowhere}
  - name: unschedulable
    at: 5s
    patch:
      kind: VirtualMachine.kubevirt.io
      name: default/vm
      subresource: status
      merge: {status: {created: true, printableStatus: ErrorUnschedulable, conditions: [{type: PodScheduled, status: "False", reason: Unschedulable}]}}
  - name: edited
    at: 61s
    patch:
      kind: VirtualMachine.virtualization.deckhouse.io
      name: default/vm
      merge: {spec: {nodeSelector: {zone: a}}}
schedule:
  - point: "virtualization-controller: delete Pod default/vm-pod #1"
    status: 500
    variants: [node-selector, node-selector-ee, vm-placement, vm-placement-ee, placement, placement-ee, level, level-ee]
until: 180s
expect:
  - name: updates-the-kvvm
    eventually: '"zone" in vm("default/vm").spec.template.spec.nodeSelector && vm("default/vm").spec.template.spec.nodeSelector.zone == "a"'
    within: 30s
    of: edited

  - name: recreates
    eventually: pod("default/vm-pod") == null || pod("default/vm-pod").metadata.?deletionTimestamp.hasValue() || vmi("default/vm").metadata.?deletionTimestamp.hasValue()
    within: 60s
    of: edited

  - name: settles
    quiet: {process: virtualization-controller, from: 150s}
verdicts:
  green: [delete-kvvmi, level, delete-kvvmi-ee, level-ee]
  red:
    none: [recreates]
    node-selector: [recreates]
    vm-placement: [recreates]
    placement: [recreates]
    restart-required: [recreates]
    none-ee: [recreates]
    node-selector-ee: [recreates]
    vm-placement-ee: [recreates]
    placement-ee: [recreates]
    restart-required-ee: [recreates]
