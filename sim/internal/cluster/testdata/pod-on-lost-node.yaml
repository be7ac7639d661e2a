apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: pod-on-lost-node}
description: >
  A node stops reporting. No kubelet is there to contradict the node controller, so its pod stays unready, and after the eviction stays Terminating.
given:
  fakes: cluster
  objects:
    - apiVersion: v1
      kind: Pod
      metadata: {name: web, namespace: default}
      spec: {nodeName: node-a, containers: [{name: web, image: web}]}
timeline:
  - name: lost
    at: 30s
    patch:
      kind: Node
      name: node-a
      subresource: status
      merge: {status: {conditions: [{type: Ready, status: Unknown, reason: NodeStatusUnknown}]}}
until: 10m
expect:
  - name: unready-and-terminating
    finalState:
      - apiVersion: v1
        kind: Pod
        metadata: {name: web, namespace: default}
        status: {conditions: [{type: Ready, status: "False"}]}
