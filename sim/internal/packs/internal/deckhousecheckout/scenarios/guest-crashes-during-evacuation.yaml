apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: guest-crashes-during-evacuation, labels: [fixes]}
description: The guest crashes while its VM is evacuated. The run policy Manual does not restart the VM, and the failed KVVMI must not be evacuated again.
given:
  fixtures: [deckhouse/machine]
  fakes: [scheduler, kubelet, virt-controller, virt-handler, pod-gc]
controllers:
  - {name: operator, type: tree}
timeline:
  - at: 8s
    patch: {kind: VirtualMachine.virtualization.deckhouse.io, name: default/vm, merge: {spec: {runPolicy: Manual}}}
  - at: 10s # KubeVirt marks the KVVMI like this when a drain tries to evict its launcher
    patch: {kind: VirtualMachineInstance, name: default/vm, merge: {status: {evacuationNodeName: node-a}}}
  - when: vmims().exists(m, m.status.phase == "Running")
    patch: {kind: VirtualMachineInstance, name: default/vm, merge: {metadata: {annotations: {vmreplay/guest: crash}}}}
until: 20s
expect:
  - name: kvvmi-fails
    eventually: vmi("default/vm").status.phase == "Failed" && has(vmi("default/vm").status.evacuationNodeName)
    within: 20s
  - name: kvvmi-stays-failed # newer revisions delete it
    notAtEnd: vmi("default/vm") != null && (vmi("default/vm").status.phase != "Failed" || !has(vmi("default/vm").status.evacuationNodeName))
  - name: no-eviction-required
    notAtEnd: dvm("default/vm").status.conditions.exists(c, c.type in ["EvictionRequired", "NeedsEvict"]) # and its earlier name
  - name: one-operation
    never: objects("VirtualMachineOperation").size() > 1
