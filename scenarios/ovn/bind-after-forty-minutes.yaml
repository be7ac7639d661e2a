apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata:
  name: bind-after-forty-minutes
  labels: [slow]
description: |
  The target pod of a live migration is bound only after forty minutes. By then the retry
  back-off has reached its limit of 1,000 s, and stays there.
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
    after: 2400s
    bind: {pod: default/virt-launcher-vm-target, node: node-b}
until: 3400s
expect:
  - name: set-up
    eventually: &set-up port("vm.default").options == {"requested-chassis":"node-a,node-b", "activation-strategy":"rarp"}
    within: 911s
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
      # One attempt at process start, the first in Scheduling, and 20 retries.
      attempts: 22
verdicts:
  green: [scheduling-retry, both, wake]
  red:
    none: [set-up]
    target-pod-retry: [set-up]
