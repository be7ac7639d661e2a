apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata:
  name: class-does-not-exist
  control: true
description: |
  A VM refers to a class that does not exist. The controller reports this in a
  condition, creates nothing, and does not hot-loop.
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
        virtualMachineClassName: missing
        cpu: {cores: 1}
        memory: {size: 1Gi}
        blockDeviceRefs: [{kind: VirtualDisk, name: vm}]
until: 300s
expect:
  - name: reports
    eventually: 'dvm("default/vm").status.conditions.exists(c, c.type == "VirtualMachineClassReady" && c.status == "False" && c.reason == "VirtualMachineClassNotReady")'
    within: 1s
    of: created

  - name: makes-nothing
    allowAbsent: true
    never: vm("default/vm") != null || pods().size() > 0

  - name: does-not-spin
    rate: {process: virtualization-controller, verb: write, atMost: 4, per: 60s}

  - name: settles
    quiet: {process: virtualization-controller, from: 10s}
verdicts:
  green: [none, node-selector, vm-placement, placement, delete-kvvmi, restart-required, level, none-ee, node-selector-ee, vm-placement-ee, placement-ee, delete-kvvmi-ee, restart-required-ee, level-ee]
