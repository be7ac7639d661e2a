apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: edited-before-unschedulable, labels: [kvvm]}
description: |
  The rule is removed before any component finds that no node matches it. KubeVirt is
  scripted, not simulated.
given:
  objects:
    - apiVersion: virtualization.deckhouse.io/v1alpha2
      kind: VirtualMachineClass
      metadata: {name: generic}
      spec: {cpu: {type: Host}}
      status: {phase: Ready}
    - apiVersion: virtualization.deckhouse.io/v1alpha2
      kind: VirtualMachine
      metadata: {name: vm, namespace: default}
      spec:
        runPolicy: AlwaysOn
        virtualMachineClassName: generic
        cpu: {cores: 1}
        memory: {size: 1Gi}
        blockDeviceRefs: [{kind: VirtualDisk, name: vm}]
        nodeSelector: {zone: nowhere}
controllers:
  - {name: virtualization-controller, type: deckhouse}
timeline:
  - name: instance-created
    at: 1s
    apply:
      apiVersion: kubevirt.io/v1
      kind: VirtualMachineInstance
      metadata: {name: vm, namespace: default, uid: vmi-1}
      spec: {domain: {devices: {}}}
      status: {phase: Scheduling, activePods: {pod-1: ""}}
  - at: 1s
    apply:
      apiVersion: v1
      kind: Pod
      metadata:
        name: virt-launcher-vm
        namespace: default
        uid: pod-1
        labels: {kubevirt.io: virt-launcher, kubevirt.io/created-by: vmi-1, vm.kubevirt.io/name: vm}
        ownerReferences: [{apiVersion: kubevirt.io/v1, kind: VirtualMachineInstance, name: vm, uid: vmi-1, controller: true}]
      spec:
        nodeSelector: {zone: nowhere, kubevirt.io/schedulable: "true"}
        restartPolicy: Never
        containers: [{name: compute, image: virt-launcher}]
  - at: 1s
    patch:
      kind: VirtualMachine.kubevirt.io
      name: default/vm
      subresource: status
      merge: {status: {created: true, printableStatus: Starting, stateChangeRequests: null}}
  - name: edited
    at: 1500ms
    patch:
      kind: VirtualMachine.virtualization.deckhouse.io
      name: default/vm
      merge: {spec: {nodeSelector: null}}
  - name: unschedulable
    at: 2s
    patch:
      kind: Pod
      name: default/virt-launcher-vm
      subresource: status
      merge: {status: {conditions: [{type: PodScheduled, status: "False", reason: Unschedulable}]}}
  - once: unschedulable
    after: 10ms
    patch:
      kind: VirtualMachineInstance
      name: default/vm
      merge: {status: {conditions: [{type: PodScheduled, status: "False", reason: Unschedulable}]}}
  - name: told
    once: unschedulable
    after: 20ms
    patch:
      kind: VirtualMachine.kubevirt.io
      name: default/vm
      subresource: status
      merge: {status: {printableStatus: ErrorUnschedulable, conditions: [{type: PodScheduled, status: "False", reason: Unschedulable}]}}
until: 60s
expect:
  - name: pod-replaced
    eventually: 'pod("default/virt-launcher-vm").?metadata.?deletionTimestamp.hasValue()'
    within: 1s
    of: told
  - name: kvvm-follows
    eventually: '!has(vm("default/vm").spec.template.spec.nodeSelector)'
    within: 1s
    of: told
  - name: quiet
    quiet: {process: virtualization-controller, from: 20s}
verdicts:
  green: [level, level-ee]
  red:
    none: [pod-replaced]
    none-ee: [pod-replaced]
    restart-required: [pod-replaced]
    restart-required-ee: [pod-replaced]
    delete-kvvmi: [pod-replaced]
    delete-kvvmi-ee: [pod-replaced]
    node-selector: [pod-replaced]
    node-selector-ee: [pod-replaced]
    vm-placement: [pod-replaced]
    vm-placement-ee: [pod-replaced]
    placement: [pod-replaced]
    placement-ee: [pod-replaced]
