apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata:
  name: manual-never-starts-by-itself
  labels: [control]
  control: true
description: |
  The node selector of a VM with run policy Manual is corrected, but no start was
  requested. The VM must not start.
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
        runPolicy: Manual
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
  - name: never-starts
    allowAbsent: true
    never: vmi("default/vm") != null && vmi("default/vm").?metadata.?name.orValue("") != ""
  - name: follows
    eventually: vm("default/vm").spec.template.spec.nodeSelector.zone == "a"
    within: 2s
    of: edited

  - name: one-launcher
    allowAbsent: true
    always: 'pods().filter(p, !p.metadata.?deletionTimestamp.hasValue() && !(p.status.phase in ["Succeeded", "Failed"])).size() <= 1'

  - name: never-kills-a-bound-pod
    allowAbsent: true
    never: 'pods().exists(p, p.spec.?nodeName.hasValue() && p.metadata.?deletionTimestamp.hasValue() && !(p.status.phase in ["Succeeded", "Failed"]))'

  - name: settles
    quiet: {process: virtualization-controller, from: 200s}
verdicts:
  green: [none, node-selector, vm-placement, placement, delete-kvvmi, restart-required, level, none-ee, node-selector-ee, vm-placement-ee, placement-ee, delete-kvvmi-ee, restart-required-ee, level-ee]
