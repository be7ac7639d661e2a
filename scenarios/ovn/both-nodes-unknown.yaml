apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata:
  name: both-nodes-unknown
  labels: [tour]
description: |
  Kube-OVN sees a live migration before the nodes of the VM and the target pod are
  known. The VM's node appears after five seconds, and the pod's after ten.
given:
  fixtures: [ovn/vm-on-unknown-node, ovn/pending-migration, ovn/target-pod-unbound]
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
  - name: source-node-known
    once: scheduling
    after: 5s
    patch:
      kind: VirtualMachineInstance
      name: default/vm
      merge: {status: {nodeName: node-a}}
  - name: bound
    once: scheduling
    after: 10s
    bind: {pod: default/virt-launcher-vm-target, node: node-b}
until: 60s
expect:
  - name: set-up
    eventually: &set-up port("vm.default").options == {"requested-chassis":"node-a,node-b", "activation-strategy":"rarp"}
    within: 10s
    of: bound
  - name: set-up-at-once
    variants: [wake]
    eventually: *set-up
    within: 100ms
    of: bound
verdicts:
  green: [scheduling-retry, both, wake]
  red:
    none: [set-up]
    target-pod-retry: [set-up]
