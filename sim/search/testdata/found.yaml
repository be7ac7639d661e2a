# Found by
#   vmreplay explore testdata/web.yaml --variant none --seed 1 --budget 30 --depth 1
#
# FOUND      web: is-served  [8ba81570]
#   trigger  web-controller: deliver Pod default/a ADDED #1 comes 500ms late
#   effect   not true by 61.5s, which is 1m0s after the last fault or event ended at 1.5s (trigger: configmap("default/a") != null at 1.1s)
#            at the end of the run:
#              pod("default/a").metadata.labels = absent
#            a was dropped: attempt 1, from 1.102s to 1.102s, did not requeue it (web-controller, queue pages)
#              info: no pod in the cache page=a
#              later deliver Pod default/a ADDED at 1.502s enqueued nothing, nor did 2 more events for that object
#   outlook  never recovers
#   cause    key a of queue pages is never requeued: no pod in the cache page=*
#            web-controller skips a write that it makes in a run without faults: patch Pod default/a, which sets metadata.labels.page.
#            When the controller acted at 1.102s, its cache did not have Pod default/a, which was created at 1s.
#            The failure needs a delay of 500ms; it does not occur with 100ms.
#            In a real cluster, this fault corresponds to a slightly late watch event, as on any busy API server or controller.
#
# The verdicts expect this failure, so `vmreplay run` passes while the bug is there.
# Once a variant is fixed, move it from verdicts.red to verdicts.green.
apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata:
  name: web-none-is-served-8ba81570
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
schedule:
  - point: 'web-controller: deliver Pod default/a ADDED #1'
    delay: 500ms
seed: 1
grace: 1m0s
until: 2s
expect:
  - name: is-served
    eventually: pod("default/a").?metadata.?labels.?page.orValue("") == "a"
    within: 1s
    ofWhen: configmap("default/a") != null
  - name: page-comes-first
    sometimes: pod("default/a") == null && configmap("default/a") != null
verdicts:
  green: [all]
  red:
    none:
      - is-served

# vmreplay run found/web-none-is-served-8ba81570.yaml --variant none --verbose
