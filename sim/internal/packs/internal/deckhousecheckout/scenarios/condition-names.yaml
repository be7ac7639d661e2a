apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: condition-names, labels: [fixes]}
description: A VM runs, is evacuated, and then gets an edit that needs a restart. Its conditions must have the names that clients wait for.
given:
  fixtures: [deckhouse/machine]
  fakes: [scheduler, kubelet, virt-controller, virt-handler, pod-gc]
controllers:
  - {name: operator, type: tree}
timeline:
  - at: 10s # KubeVirt marks the KVVMI like this when a drain tries to evict its launcher
    patch: {kind: VirtualMachineInstance, name: default/vm, merge: {status: {evacuationNodeName: node-a}}}
  - at: 30s
    patch: {kind: VirtualMachine.virtualization.deckhouse.io, name: default/vm, merge: {spec: {cpu: {cores: 2}}}}
until: 40s
expect:
  - name: running
    eventually: dvm("default/vm").status.conditions.exists(c, c.type == "Running" && c.reason == "Running")
    within: 10s
  - name: eviction-required
    eventually: dvm("default/vm").status.conditions.exists(c, c.type == "EvictionRequired" && c.reason == "EvictionRequired")
    within: 15s
  - name: changes-pending-restart
    stays: dvm("default/vm").status.conditions.exists(c, c.type == "AwaitingRestartToApplyConfiguration" && c.reason == "ChangesPendingRestart")
