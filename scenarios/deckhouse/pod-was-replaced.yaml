apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata:
  name: pod-was-replaced
description: |
  A VM's pod is replaced by hand, and the node selector is corrected before the
  controller sees that. The pod that the controller deletes by name is already gone, and
  its replacement keeps the old rule.
given:
  fixtures: [deckhouse/cluster]
  fakes: [scheduler, kubelet, virt-controller, virt-handler, pod-gc]
controllers:
  - {name: virtualization-controller, type: deckhouse}
informerDelays:
  - process: virtualization-controller
    kind: VirtualMachineInstance
    hold: {from: 30s, until: 71s}
  - process: virtualization-controller
    kind: Pod
    hold: {from: 30s, until: 71s}
seed: 1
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
        terminationGracePeriodSeconds: 60
        nodeSelector: {zone: nowhere}
  - name: let-go
    at: 31s
    patch: {kind: Pod, name: default/virt-launcher-vm-9xrkr, merge: {metadata: {finalizers: null}}}
  - at: 31s
    delete: {kind: Pod, name: default/virt-launcher-vm-9xrkr}
  - name: restarted
    at: 35s
    patch:
      kind: VirtualMachine.kubevirt.io
      name: default/vm
      subresource: status
      merge: {status: {stateChangeRequests: [{action: Stop, uid: ad5b1ca2-cf7e-48f1-9117-806de87e7fc9}, {action: Start}]}}
  - name: edited
    at: 61s
    patch:
      kind: VirtualMachine.virtualization.deckhouse.io
      name: default/vm
      merge: {spec: {nodeSelector: {zone: a}}}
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
  green: [delete-kvvmi, level, delete-kvvmi-ee, level-ee]
  red:
    none: [starts]
    node-selector: [starts]
    vm-placement: [starts]
    placement: [starts]
    restart-required: [starts]
    none-ee: [starts]
    node-selector-ee: [starts]
    vm-placement-ee: [starts]
    placement-ee: [starts]
    restart-required-ee: [starts]
