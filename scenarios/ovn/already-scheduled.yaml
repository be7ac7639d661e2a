apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata:
  name: already-scheduled
  labels: [tour, control]
  control: true
description: |
  Kube-OVN sees a live migration whose target pod is already cached and bound. The first
  attempt sets up the port, and there is no retry.
given:
  fixtures: [ovn/vm-on-node-a, ovn/pending-migration, ovn/target-pod-on-node-b]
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
until: 60s
expect:
  - name: set-up
    eventually: port("vm.default").options == {"requested-chassis":"node-a,node-b", "activation-strategy":"rarp"}
    within: 100ms
    of: scheduling
  - name: one-attempt
    rate: {process: kube-ovn-controller, verb: get, kind: VirtualMachineInstanceMigration, atMost: 2, per: 60s}
verdicts:
  green: [none, scheduling-retry, target-pod-retry, both, wake]
