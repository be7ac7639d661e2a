apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata:
  name: target-node-unknown
  labels: [tour]
description: |
  The target pod of a live migration is bound a minute after Kube-OVN sees the
  migration. Retries notice this late: the delay doubles from 5 ms, so the first attempt
  after that minute follows a delay of 40.96 s.
given:
  fixtures: [ovn/vm-on-node-a, ovn/pending-migration, ovn/target-pod-unbound]
controllers:
  - {name: kube-ovn-controller, type: kube-ovn}
timeline:
  - name: scheduling
    at: 1s
    patch:
      kind: VirtualMachineInstanceMigration
      name: default/migration
      subresource: status
      merge: {status: {phase: Scheduling}}
  - name: bound
    once: scheduling
    after: 60s
    bind: {pod: default/virt-launcher-vm-target, node: node-b}
until: 120s
expect:
  - name: set-up
    eventually: &set-up port("vm.default").options == {"requested-chassis":"node-a,node-b", "activation-strategy":"rarp"}
    within: 22s
    of: bound
  - name: set-up-at-once
    variants: [wake]
    eventually: *set-up
    within: 100ms
    of: bound
  - name: back-off
    variants: [scheduling-retry, both]
    backoff:
      process: kube-ovn-controller
      queue: AddOrUpdateVMIMigration
      key: default/migration
      first: 5ms
      factor: 2
      cap: 1000s
      # One attempt at process start, which finds the migration still Pending,
      # the first in Scheduling, and 14 retries.
      attempts: 16
verdicts:
  green: [scheduling-retry, both, wake]
  red:
    none: [set-up]
    target-pod-retry: [set-up]
