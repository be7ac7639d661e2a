apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata:
  name: web
  control: true
description: |
  Two pages are published, each after the pod that serves it was created.
given:
  objects:
    - &namespace
      apiVersion: v1
      kind: Namespace
      metadata: {name: default, uid: default}
    - &node
      apiVersion: v1
      kind: Node
      metadata: {name: node-a, uid: node-a}
      status:
        allocatable: {cpu: "4", memory: 4Gi, pods: "10"}
        conditions: [{type: Ready, status: "True"}]
  standIns: [scheduler, kubelet]
controllers:
  - {name: web-controller, type: tree}
timeline:
  - name: pod-a
    at: 1s
    apply: &pod
      apiVersion: v1
      kind: Pod
      metadata: {name: a, namespace: default, uid: pod-a}
      spec: {containers: [{name: web, image: example.com/web}]}
  - name: page-a
    at: 1100ms
    apply: &page
      apiVersion: v1
      kind: ConfigMap
      metadata: {name: a, namespace: default, uid: page-a}
  - name: page-a-again
    at: 5s
    apply: {<<: *page, data: {text: changed}}
  - name: unrelated
    at: 6s
    apply: {<<: *page, metadata: {name: b, namespace: default, uid: page-b, labels: {draft: "yes"}}}
until: 30s
expect:
  - name: is-served
    eventually: pod("default/a").?metadata.?labels.?page.orValue("") == "a"
    within: 1s
    ofWhen: configmap("default/a") != null
  - name: page-comes-first
    sometimes: pod("default/a") == null && configmap("default/a") != null
verdicts:
  green: [none, all]
