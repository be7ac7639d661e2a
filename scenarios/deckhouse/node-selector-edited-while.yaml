apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata:
  name: node-selector-edited-while
description: |
  A VM's node selector matches no node and is corrected while the scheduling failure is
  still propagating. In the controller's cache, KubeVirt's VirtualMachine is already
  unschedulable but the VM's own phase is not yet Pending.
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
    when: vm("default/vm").status.printableStatus == "ErrorUnschedulable"
    after: 1ms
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
  green: [level, level-ee]
  red:
    none: [starts]
    node-selector: [starts]
    vm-placement: [starts]
    placement: [starts]
    delete-kvvmi: [starts]
    restart-required: [starts]
    none-ee: [starts]
    node-selector-ee: [starts]
    vm-placement-ee: [starts]
    placement-ee: [starts]
    delete-kvvmi-ee: [starts]
    restart-required-ee: [starts]
