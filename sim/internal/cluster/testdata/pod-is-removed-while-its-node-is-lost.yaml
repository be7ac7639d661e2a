apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: pod-is-removed-while-its-node-is-lost}
description: >
  All pods of an unreachable node become unready, even if one of them is removed while the controller marks them.
given:
  fakes: cluster
  objects:
    - {apiVersion: v1, kind: Pod, metadata: {name: first, namespace: default}, spec: &spec {nodeName: node-a, containers: [{name: c, image: c}]}}
    - {apiVersion: v1, kind: Pod, metadata: {name: second, namespace: default}, spec: *spec}
timeline:
  - {at: 10s, patch: {kind: Node, name: node-a, subresource: status, merge: {status: {conditions: [{type: Ready, status: Unknown}]}}}}
  - {name: removed, at: 11s, delete: {kind: Pod, name: default/first, gracePeriod: 0s}}
schedule:
  - {point: "node-lifecycle-controller: patch Pod default/first status #1", delay: 2s}
expect:
  - {name: unready, eventually: 'pod("default/second").status.conditions.exists(c, c.type == "Ready" && c.status == "False")', within: 5s, of: removed}
