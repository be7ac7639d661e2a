apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: run-policy-changed}
description: The user switches a running VM off and on again through its run policy.
given:
  fixtures: [deckhouse/cluster]
  fakes: [scheduler, kubelet, virt-controller, virt-handler, pod-gc]
controllers:
  - {name: operator, type: tree}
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
  - name: switched-off
    at: 61s
    patch: {kind: VirtualMachine.virtualization.deckhouse.io, name: default/vm, merge: {spec: {runPolicy: AlwaysOff}}}
  - name: switched-on
    at: 181s
    patch: {kind: VirtualMachine.virtualization.deckhouse.io, name: default/vm, merge: {spec: {runPolicy: AlwaysOn}}}
until: 360s
expect:
  - name: stops
    eventually: dvm("default/vm").status.phase == "Stopped" && vmi("default/vm") == null
    within: 100s
    of: switched-off
  - name: starts
    eventually: dvm("default/vm").status.phase == "Running" && vmi("default/vm").status.phase == "Running"
    lasting: true
    within: 60s
    of: switched-on
  - name: settles
    quiet: {process: operator, from: 300s}
