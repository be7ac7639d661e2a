apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata:
  name: pod-not-listed-as-active
  labels: [measured]
description: |
  A VM's node selector is corrected before its VMI lists the pod as active. The
  controller updates KubeVirt's VirtualMachine, finds no pod, and does not treat that as
  an error. KubeVirt is not simulated: the scenario makes its writes, and nothing else
  triggers the controller.
given:
  fixtures: [deckhouse/cluster]
  objects:
    - apiVersion: kubevirt.io/v1
      kind: VirtualMachineInstance
      metadata: {name: vm, namespace: default, uid: vmi-1, finalizers: [foregroundDeleteVirtualMachine]}
      spec: {domain: {devices: {}, resources: {requests: {cpu: "1", memory: 1Gi}, limits: {cpu: "1", memory: 1Gi}}}}
      status:
        phase: Scheduling
        activePods: {}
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
  - name: active
    once: edited
    after: 1s
    patch: {kind: VirtualMachineInstance, name: default/vm, merge: {status: {activePods: {pod-1: ""}}}}
until: 180s
expect:
  - name: updates-the-kvvm
    eventually: '"zone" in vm("default/vm").spec.template.spec.nodeSelector && vm("default/vm").spec.template.spec.nodeSelector.zone == "a"'
    within: 30s
    of: edited

  - name: recreates
    eventually: pod("default/vm-pod") == null || pod("default/vm-pod").metadata.?deletionTimestamp.hasValue() || vmi("default/vm").metadata.?deletionTimestamp.hasValue()
    within: 60s
    of: active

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
