apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: node-out-of-service}
description: >
  A StatefulSet's pod hangs on an unreachable node, and is replaced once the node is tainted as out of service.
given:
  fakes: cluster
  objects:
    - apiVersion: apps/v1
      kind: StatefulSet
      metadata: {name: db, namespace: default}
      spec:
        selector: {matchLabels: {app: db}}
        template: {metadata: {labels: {app: db}}, spec: {containers: [{name: db, image: db}]}}
timeline:
  - {at: 10s, patch: {kind: Node, name: node-a, subresource: status, merge: {status: {conditions: [{type: Ready, status: Unknown}]}}}}
  - {name: fenced, at: 10m, patch: {kind: Node, name: node-a, merge: {spec: {taints: [{key: node.kubernetes.io/out-of-service, effect: NoExecute}]}}}}
until: 11m
expect:
  - {name: hangs, stays: 'has(pod("default/db-0").metadata.deletionTimestamp)', for: 4m45s}
  - {name: replaced, eventually: 'pod("default/db-0").spec.nodeName == "node-b" && pod("default/db-0").status.phase == "Running"', within: 30s, of: fenced}
