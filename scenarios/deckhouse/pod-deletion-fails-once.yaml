apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata:
  name: pod-deletion-fails-once
description: |
  The deletion of a VM's outdated pod fails once. The controller has already updated
  KubeVirt's VirtualMachine and its last-applied annotation, so the retry sees no
  change.
given:
  fixtures: [deckhouse/cluster]
  fakes: [scheduler, kubelet, virt-controller, virt-handler, pod-gc]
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
        terminationGracePeriodSeconds: 60
        nodeSelector: {zone: nowhere}
  - name: edited
    at: 61s
    patch:
      kind: VirtualMachine.virtualization.deckhouse.io
      name: default/vm
      merge: {spec: {nodeSelector: {zone: a}}}
schedule:
  - point: "virtualization-controller: delete Pod default/virt-launcher-vm-9xrkr #1"
    status: 500
    variants: [node-selector, node-selector-ee, vm-placement, vm-placement-ee, placement, placement-ee, level, level-ee]
seed: 1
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
