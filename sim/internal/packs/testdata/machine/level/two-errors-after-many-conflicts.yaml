apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: two-errors-after-many-conflicts}
description: |
  A stale cache causes conflicts, which lengthen the back-off. Two writes then fail, and no
  event follows. The retry must not take a quarter of an hour.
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
  - point: 'virtualization-controller: update VirtualMachine default/vm #1'
    status: 500
  - point: 'virtualization-controller: update VirtualMachine default/vm #2'
    status: 500
  - point: 'virtualization-controller: deliver VirtualMachine.virtualization.deckhouse.io default/vm MODIFIED #6'
    delay: 2m
seed: 20261229
grace: 7m0s
until: 3m20s
expect:
  - name: starts
    eventually: dvm("default/vm").status.phase == "Running" && vmi("default/vm").status.phase == "Running"
    within: 60s
    of: edited
