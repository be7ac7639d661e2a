apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata:
  name: drain
  control: true
description: |
  A node is drained before a pod comes to it. Then another pod comes and goes. One check is about both.
given:
  objects:
    - {apiVersion: v1, kind: Namespace, metadata: {name: default, uid: default}}
    - {apiVersion: v1, kind: Node, metadata: {name: node-b, uid: node-b}}
controllers:
  - {name: host, type: tree}
timeline:
  - {at: 1s, cordon: node-b}
  - at: 2s
    apply:
      apiVersion: v1
      kind: Pod
      metadata: {name: b, namespace: default, uid: pod-b}
      spec: {nodeName: node-b, containers: [{name: web, image: example.com/web}]}
  - at: 4s
    apply:
      apiVersion: v1
      kind: Pod
      metadata: {name: a, namespace: default, uid: pod-a}
      spec: {containers: [{name: web, image: example.com/web}]}
  - at: 5s
    delete: {kind: Pod, name: default/a}
until: 15s
expect:
  - name: all-is-tidy
    eventually: configmap("default/a") == null && pod("default/b").?metadata.?labels.?leave.hasValue()
    lasting: true
    within: 5s
    of: 5s
verdicts:
  green: [none, all]
