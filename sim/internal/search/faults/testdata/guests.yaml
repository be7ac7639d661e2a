apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata:
  name: guests
  control: true
description: |
  A pod comes and goes. Then a node is drained, just before another pod comes to it.
given:
  objects:
    - {apiVersion: v1, kind: Namespace, metadata: {name: default, uid: default}}
    - {apiVersion: v1, kind: Node, metadata: {name: node-b, uid: node-b}}
controllers:
  - {name: host, type: tree}
timeline:
  - at: 1s
    apply:
      apiVersion: v1
      kind: Pod
      metadata: {name: a, namespace: default, uid: pod-a}
      spec: {containers: [{name: web, image: example.com/web}]}
  - at: 3s
    delete: {kind: Pod, name: default/a}
  - {at: 5900ms, cordon: node-b}
  - at: 6s
    apply:
      apiVersion: v1
      kind: Pod
      metadata: {name: b, namespace: default, uid: pod-b}
      spec: {nodeName: node-b, containers: [{name: web, image: example.com/web}]}
until: 15s
expect:
  - name: no-record-stays
    eventually: configmap("default/a") == null
    lasting: true
    within: 5s
    of: 3s
  - name: is-told-to-leave
    eventually: pod("default/b").?metadata.?labels.?leave.hasValue()
    within: 5s
    of: 6s
verdicts:
  green: [none, all]
