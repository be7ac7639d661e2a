apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: node-rejoins}
description: A node is removed and joins again, while the controller's cache still has the node's old IP object. The node must get a port and an IP object.
given: {fakes: cluster}
controllers: [{name: operator, type: tree}]
timeline:
  - {at: 1s, joinNode: {name: worker}}
  - {at: 10s, delete: {kind: Node, name: worker}}
  - {name: back, at: 12s, joinNode: {name: worker}}
schedule:
  - {point: "operator: deliver IP node-worker DELETED #1", delay: 5s}
until: 50s
expect:
  - {name: has-a-port, eventually: 'port("node-worker") != null && ip("node-worker") != null', of: back, within: 30s, lasting: true}
