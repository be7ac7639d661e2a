apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata:
  name: target-pod-fails-in-scheduling
description: |
  The target pod of a live migration fails before it is ready, which fails the
  migration. There was no hand-over, so the VMI has no state for this migration. The
  port remains requested on both nodes, although only one runs the VM.
given:
  fixtures: [ovn/vm-on-node-a, ovn/pending-migration, ovn/target-pod-on-node-b]
controllers:
  - {name: kube-ovn-controller, type: kube-ovn}
timeline:
  - at: 1s
    patch:
      kind: VirtualMachineInstanceMigration
      name: default/migration
      subresource: status
      merge: {status: {phase: Scheduling}}
  - at: 10s
    patch: {kind: Pod, name: default/virt-launcher-vm-target, subresource: status, merge: {status: {phase: Failed}}}
  - name: failed
    at: 11s
    patch:
      kind: VirtualMachineInstanceMigration
      name: default/migration
      subresource: status
      merge: {status: {phase: Failed}}
until: 60s
expect:
  - name: port-is-left-to-the-machine
    eventually: port("vm.default").?options.orValue({}) in [{}, {"requested-chassis":"node-a"}]
    within: 10s
    of: failed
verdicts:
  green: [wake]
  red:
    none: [port-is-left-to-the-machine]
    scheduling-retry: [port-is-left-to-the-machine]
    target-pod-retry: [port-is-left-to-the-machine]
    both: [port-is-left-to-the-machine]
