apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata:
  name: node-selector-edited-after
  labels: [featured]
description: |
  A VM's node selector matches no node and is corrected a minute later. By then every
  component has seen that the VM is unschedulable. Its pod keeps the old rules and must
  be replaced. This is the case that deckhouse/virtualization#1512 fixes.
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
until: 300s
expect:
  - name: starts
    title: A VM does not start after its node selector is corrected
    effect: the VM does not reach the phase Running in time, although a node matches the new selector
    eventually: dvm("default/vm").status.phase == "Running" && vmi("default/vm").status.phase == "Running"
    within: 60s
    of: edited

  - name: one-launcher
    title: A VM has two launcher pods at once
    effect: two pods of the VM are active, although it is not migrating
    always: 'pods().filter(p, !p.metadata.?deletionTimestamp.hasValue() && !(p.status.phase in ["Succeeded", "Failed"])).size() <= 1'

  - name: never-kills-a-bound-pod
    title: A VM's pod is deleted after it got a node
    effect: a pod that was already scheduled is deleted, which interrupts the VM or its start
    never: 'pods().exists(p, p.spec.?nodeName.hasValue() && p.metadata.?deletionTimestamp.hasValue() && !(p.status.phase in ["Succeeded", "Failed"]))'

  - name: settles
    title: The controller keeps writing after a VM has settled
    effect: the controller sends writes long after the user's last change
    quiet: {process: virtualization-controller, from: 200s}
verdicts:
  green: [node-selector, vm-placement, placement, delete-kvvmi, level, node-selector-ee, vm-placement-ee, placement-ee, delete-kvvmi-ee, level-ee]
  red:
    none: [starts]
    restart-required: [starts]
    none-ee: [starts]
    restart-required-ee: [starts]
