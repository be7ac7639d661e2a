apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: moved-and-noted}
given: {fixtures: [ovn/vm-on-node-a, ovn/pending-migration, ovn/target-pod-unbound]}
controllers:
  - {name: portmover, tree: portmover}
  - {name: nodenote, tree: nodenote}
timeline:
  - {at: 1s, patch: {kind: VirtualMachineInstanceMigration, name: default/migration, subresource: status, merge: {status: {phase: Scheduling}}}}
  - {at: 2s, name: bound, bind: {pod: default/virt-launcher-vm-target, node: node-b}}
until: 30s
expect:
  - {name: moved, eventually: 'port("vm.default").?options[?"requested-chassis"] == optional.of("node-a,node-b")', within: 10s, of: bound}
  - {name: noted, eventually: 'pod("default/virt-launcher-vm-target").metadata.?annotations[?"nodenote.example/node"] == optional.of("node-b")', within: 1s, of: bound}
verdicts:
  green: [all]
  red: {without-retry-unknown-node: [moved]}
