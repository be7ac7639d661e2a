apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata:
  name: same-node
  labels: [tour, control]
  control: true
description: |
  The target pod of a live migration is on the node that the VM already runs on.
  There is nothing to set up, and nothing to retry.
given:
  fixtures: [ovn/vm-on-node-a, ovn/pending-migration, ovn/target-pod-on-node-a]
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
  - name: no-set-up
    allowAbsent: true
    never: '"requested-chassis" in port("vm.default").options'
  - name: no-retry
    rate: {process: kube-ovn-controller, verb: get, kind: VirtualMachineInstanceMigration, atMost: 2, per: 60s}
verdicts:
  green: [none, scheduling-retry, target-pod-retry, both, wake]
