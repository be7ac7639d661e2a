apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata:
  name: class-expressions-edited
  labels: [siblings]
description: |
  The match expressions of a VM's class fit no node, and are corrected a minute later.
  They become the pod's affinity and not its node selector, so a fix that compares only
  node selectors misses the change.
given:
  fixtures: [deckhouse/cluster]
  fakes: [scheduler, kubelet, virt-controller, virt-handler, pod-gc]
  objects:
    - apiVersion: virtualization.deckhouse.io/v1alpha2
      kind: VirtualMachineClass
      metadata: {name: zoned, uid: class-2}
      spec:
        cpu: {type: Host}
        nodeSelector: {matchExpressions: [{key: zone, operator: In, values: [nowhere]}]}
      status: {phase: Ready}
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
        virtualMachineClassName: zoned
        cpu: {cores: 1}
        memory: {size: 1Gi}
        blockDeviceRefs: [{kind: VirtualDisk, name: vm}]
        terminationGracePeriodSeconds: 60
  - name: edited
    at: 61s
    patch:
      kind: VirtualMachineClass
      name: zoned
      merge: {spec: {nodeSelector: {matchExpressions: [{key: zone, operator: In, values: [a]}]}}}
until: 300s
expect:
  - name: starts
    eventually: dvm("default/vm").status.phase == "Running" && vmi("default/vm").status.phase == "Running"
    within: 60s
    of: edited

  - name: one-launcher
    always: 'pods().filter(p, !p.metadata.?deletionTimestamp.hasValue() && !(p.status.phase in ["Succeeded", "Failed"])).size() <= 1'

  - name: never-kills-a-bound-pod
    never: 'pods().exists(p, p.spec.?nodeName.hasValue() && p.metadata.?deletionTimestamp.hasValue() && !(p.status.phase in ["Succeeded", "Failed"]))'

  - name: settles
    quiet: {process: virtualization-controller, from: 200s}
verdicts:
  green: [placement, delete-kvvmi, level, placement-ee, delete-kvvmi-ee, level-ee]
  red:
    none: [starts]
    node-selector: [starts]
    vm-placement: [starts]
    restart-required: [starts]
    none-ee: [starts]
    node-selector-ee: [starts]
    vm-placement-ee: [starts]
    restart-required-ee: [starts]
