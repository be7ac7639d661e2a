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
    title: A VM does not stop after its run policy becomes AlwaysOff
    effect: the VM keeps its VMI, or does not report the phase Stopped
    eventually: dvm("default/vm").status.phase == "Stopped" && vmi("default/vm") == null
    within: 100s
    of: switched-off
  - name: starts
    title: A VM does not run after its run policy becomes AlwaysOn
    effect: the VM does not reach the phase Running in time, or leaves it again
    eventually: dvm("default/vm").status.phase == "Running" && vmi("default/vm").status.phase == "Running"
    lasting: true
    within: 60s
    of: switched-on
  - name: settles
    title: The controller keeps writing after a VM has settled
    effect: the controller sends writes long after the user's last change
    quiet: {process: operator, from: 300s}
