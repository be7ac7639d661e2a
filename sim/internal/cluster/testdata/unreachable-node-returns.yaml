apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: unreachable-node-returns}
description: >
  The kubelet of an unreachable node reports nothing. When the node is ready again, it reports the current state of its pods.
given:
  fakes: cluster
  pods: [{match: app=once, fails: {exitCode: 0, after: 30s}}]
  objects:
    - {apiVersion: v1, kind: Pod, metadata: {name: stays, namespace: default}, spec: &spec {nodeName: node-a, containers: [{name: c, image: c}]}}
    - {apiVersion: v1, kind: Pod, metadata: {name: deleted, namespace: default}, spec: *spec}
    - {apiVersion: v1, kind: Pod, metadata: {name: given, namespace: default}, spec: *spec, status: {phase: Running, conditions: [{type: Ready, status: "True"}]}}
    - {apiVersion: v1, kind: Pod, metadata: {name: exits, namespace: default, labels: {app: once}}, spec: {<<: *spec, restartPolicy: Never}}
timeline:
  - {name: lost, at: 10s, patch: {kind: Node, name: node-a, subresource: status, merge: {status: {conditions: [{type: Ready, status: Unknown}]}}}}
  - {at: 20s, delete: {kind: Pod, name: default/deleted}}
  - {at: 20s, apply: {apiVersion: v1, kind: Pod, metadata: {name: new, namespace: default}, spec: *spec}}
  - {name: back, at: 2m, patch: {kind: Node, name: node-a, subresource: status, merge: {status: {conditions: [{type: Ready, status: "True"}]}}}}
expect:
  - name: silent
    stays: |
      pod("default/deleted") != null && pod("default/exits").status.phase == "Running" && pod("default/new").status.phase == "Pending" &&
      pods().all(p, !p.status.?conditions.orValue([]).exists(c, c.type == "Ready" && c.status == "True"))
    for: 99s
  - name: catches-up
    eventually: |
      pod("default/deleted") == null && pod("default/exits").status.phase == "Succeeded" &&
      ["stays", "given", "new"].all(name, pod("default/" + name).status.conditions.exists(c, c.type == "Ready" && c.status == "True"))
    within: 5s
    of: back
