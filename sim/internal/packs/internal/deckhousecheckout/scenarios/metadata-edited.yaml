apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: metadata-edited, labels: [fixes]}
description: A running VM gains and loses a label and an annotation. The template of its KVVM must follow, because the next KVVMI is made from it.
given:
  fixtures: [deckhouse/machine]
  fakes: [scheduler, kubelet, virt-controller, virt-handler, pod-gc]
controllers:
  - {name: operator, type: tree}
timeline:
  - name: added
    at: 10s
    patch: {kind: VirtualMachine.virtualization.deckhouse.io, name: default/vm, merge: {metadata: {labels: {team: blue}, annotations: {owner: ann}}}}
  - name: removed
    at: 20s
    patch: {kind: VirtualMachine.virtualization.deckhouse.io, name: default/vm, merge: {metadata: {labels: {team: null}, annotations: {owner: null}}}}
until: 30s
expect:
  - name: template-gains-both
    eventually: '"team" in vm("default/vm").spec.template.metadata.labels && "owner" in vm("default/vm").spec.template.metadata.annotations'
    within: 5s
    of: added
  - name: template-loses-both
    notAtEnd: '"team" in vm("default/vm").spec.template.metadata.labels || "owner" in vm("default/vm").spec.template.metadata.annotations'
