apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata:
  name: source-node-unknown
  labels: [tour]
description: |
  Kube-OVN sees a live migration before KubeVirt reports which node the VM runs on. The
  node is reported ten seconds later. No informer watches VMIs, so only a retry can
  notice.
given:
  fixtures: [ovn/vm-on-unknown-node, ovn/pending-migration, ovn/target-pod-on-node-b]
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
    after: 10s
    patch:
      kind: VirtualMachineInstance
      name: default/vm
      merge: {status: {nodeName: node-a}}
until: 60s
expect:
  - name: set-up
    eventually: port("vm.default").options == {"requested-chassis":"node-a,node-b", "activation-strategy":"rarp"}
    within: 10s
    of: source-node-known
verdicts:
  green: [scheduling-retry, both, wake]
  red:
    none: [set-up]
    target-pod-retry: [set-up]
