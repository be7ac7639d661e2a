# Found by
#   vmreplay explore testdata/web.yaml --variant none --seed 1 --budget 30 --depth 1 --bound 1m0s
#
# Pod a is not updated, so is-served fails                                            stuck   8ba81570
#    Trigger  web-controller sees the new Pod a 500 ms late
#    Effect   this does not hold in time: pod("default/a").?metadata.?labels.?page.orValue("") == "a"
#             the state never recovers
#    Cause    the last reconcile of a ends without a requeue; it logs: no pod in the cache page=a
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
  fakes: [scheduler, kubelet]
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
