apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata:
  name: children
  control: true
description: |
  A set gets one child, while other objects come and go.
given:
  objects:
    - apiVersion: v1
      kind: Namespace
      metadata: {name: default, uid: default}
    - apiVersion: v1
      kind: Node
      metadata: {name: node-a, uid: node-a}
      status:
        allocatable: {cpu: "4", memory: 4Gi, pods: "10"}
        conditions: [{type: Ready, status: "True"}]
  standIns: [scheduler, kubelet]
controllers:
  - {name: set-controller, type: tree}
timeline:
  - at: 1s
    apply: &other
      apiVersion: v1
      kind: Pod
      metadata: {name: other, namespace: default, uid: other}
      spec: {containers: [{name: web, image: example.com/web}]}
  - at: 2s
    apply: {<<: *other, metadata: {name: another, namespace: default, uid: another}}
  - at: 3s
    apply:
      apiVersion: v1
      kind: ConfigMap
      metadata: {name: unrelated, namespace: default, uid: unrelated}
  - at: 9s
    apply:
      apiVersion: v1
      kind: Secret
      metadata: {name: a, namespace: default, uid: secret-a}
  - at: 10s
    apply:
      apiVersion: v1
      kind: ConfigMap
      metadata: {name: a, namespace: default, uid: set-a, labels: {set: a}}
until: 30s
expect:
  - name: never-two
    never: pods().filter(p, p.metadata.name.startsWith("a-")).size() > 1
  - name: one-child
    atMost: [{count: 1, kind: Pod, by: set-controller}]
  - name: knows-its-secret
    eventually: configmap("default/a").metadata.annotations.secret == "there"
    within: 10s
    of: 10s
verdicts:
  green: [none, all]
