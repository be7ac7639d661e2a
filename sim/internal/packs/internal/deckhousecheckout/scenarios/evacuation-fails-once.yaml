apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: evacuation-fails-once}
description: The first migration of an evacuation loses its target pod. The controller must try again, or the node is never drained.
given:
  fixtures: [deckhouse/machine]
  fakes: [scheduler, kubelet, virt-controller, virt-handler, pod-gc]
controllers:
  - {name: operator, type: tree}
timeline:
  - at: 10s # KubeVirt marks the KVVMI like this when a drain tries to evict its launcher
    patch: {kind: VirtualMachineInstance, name: default/vm, merge: {status: {evacuationNodeName: node-a}}}
  - name: failed
    when: vmims().exists(m, m.status.phase == "Running") && vmi("default/vm").status.nodeName == "node-a"
    failPod: {selector: "kubevirt.io=virt-launcher,kubevirt.io/migrationJobUID"}
until: 420s
expect:
  - name: leaves-the-node
    eventually: vmi("default/vm").status.nodeName == "node-b"
    within: 6m # the controller's back-off is capped at five minutes
    of: failed
