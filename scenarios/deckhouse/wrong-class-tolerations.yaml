apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata:
  name: wrong-class-tolerations
  labels: [measured]
description: |
  The class of an unschedulable VM gets its missing toleration, with KubeVirt scripted.
  The first release updates KubeVirt's VirtualMachine and leaves the pod. KubeVirt is
  not simulated: the scenario makes its writes, and nothing else triggers the
  controller.
given:
  fixtures: [deckhouse/tainted-cluster]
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
        nodeSelector: {kubevirt.io/schedulable: "true"}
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
  - name: unschedulable
    at: 5s
    patch:
      kind: VirtualMachine.kubevirt.io
      name: default/vm
      subresource: status
      merge: {status: {created: true, printableStatus: ErrorUnschedulable, conditions: [{type: PodScheduled, status: "False", reason: Unschedulable}]}}
  - name: edited
    at: 61s
    patch: {kind: VirtualMachineClass, name: generic, merge: {spec: {tolerations: [{key: dedicated, operator: Exists}]}}}
until: 180s
expect:
  - name: updates-the-kvvm
    eventually: 'vm("default/vm").spec.template.spec.?tolerations.hasValue()'
    within: 30s
    of: edited

  - name: recreates
    eventually: pod("default/vm-pod") == null || pod("default/vm-pod").metadata.?deletionTimestamp.hasValue() || vmi("default/vm").metadata.?deletionTimestamp.hasValue()
    within: 60s
    of: edited

  - name: settles
    quiet: {process: virtualization-controller, from: 150s}
verdicts:
  green: [placement, delete-kvvmi, level, placement-ee, delete-kvvmi-ee, level-ee]
  red:
    none: [recreates]
    node-selector: [recreates]
    vm-placement: [recreates]
    restart-required: [recreates]
    none-ee: [recreates]
    node-selector-ee: [recreates]
    vm-placement-ee: [recreates]
    restart-required-ee: [recreates]
