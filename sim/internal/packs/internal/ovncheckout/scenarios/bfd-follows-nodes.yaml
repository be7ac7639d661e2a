apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: bfd-follows-nodes}
description: The chassis of a VPC's BFD port follow the nodes that are labelled, join and leave.
given: {fakes: cluster}
controllers: [{name: operator, type: tree}]
timeline:
  - {at: 1s, patch: {kind: Node, name: node-a, merge: {metadata: {labels: {bfd: "yes"}}}}}
  - name: created
    at: 5s
    apply:
      apiVersion: kubeovn.io/v1
      kind: Vpc
      metadata: {name: shop}
      spec: {bfdPort: {enabled: true, ip: 10.255.255.255, nodeSelector: {matchLabels: {bfd: "yes"}}}}
  - {name: labelled, at: 20s, patch: {kind: Node, name: node-b, merge: {metadata: {labels: {bfd: "yes"}}}}}
  - name: joined
    at: 40s
    apply:
      apiVersion: v1
      kind: Node
      metadata: {name: node-new, labels: {bfd: "yes"}}
      status: {addresses: [{type: InternalIP, address: 192.0.2.9}], conditions: [{type: Ready, status: "True"}]}
  - {name: removed, at: 60s, delete: {kind: Node, name: node-a}}
until: 90s
expect:
  - {name: starts, eventually: 'hachassises().map(c, c.chassisName) == ["node-a"]', within: 10s, of: created}
  - {name: follows-label, eventually: 'hachassises().map(c, c.chassisName) == ["node-a", "node-b"]', within: 15s, of: labelled}
  - {name: follows-join, eventually: 'hachassisgroup("bfd@shop").haChassis.exists(c, hachassis(c).chassisName == "node-new")', within: 15s, of: joined}
  - {name: follows-removal, eventually: 'hachassises().map(c, c.chassisName) == ["node-b", "node-new"]', within: 15s, of: removed}
