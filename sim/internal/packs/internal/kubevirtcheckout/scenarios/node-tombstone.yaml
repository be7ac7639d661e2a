apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: node-tombstone}
description: An empty node is removed, and virt-controller learns of that from a new list.
given:
  fakes: [scheduler, kubelet, virt-handler]
controllers: [{name: operator, type: tree}]
timeline:
  - {at: 5s, delete: {kind: Node, name: node-b}}
schedule:
  - {point: "operator: deliver Node node-b DELETED #1", break: gone}
until: 30s
