apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata:
  name: record
  control: true
description: |
  A pod comes and goes. Four checks say that its record has to go, too.
given:
  objects:
    - {apiVersion: v1, kind: Namespace, metadata: {name: default, uid: default}}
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
until: 15s
expect:
  - name: never-alone
    never: configmap("default/a") != null && pod("default/a") == null
  - name: always-of-a-pod
    always: configmap("default/a") == null || pod("default/a") != null
  - {name: goes, eventually: 'configmap("default/a") == null', lasting: true, within: 5s, of: 3s}
  - {name: both-go, eventually: 'configmap("default/a") == null && pods().size() == 0', lasting: true, within: 9s, of: 3s}
verdicts:
  green: [none, all]
