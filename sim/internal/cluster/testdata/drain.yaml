apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: drain}
description: >
  A drain moves the pods of a Deployment one at a time, as its budget allows, and leaves DaemonSet pods and mirror pods.
given:
  fakes: cluster
  objects:
    - apiVersion: apps/v1
      kind: Deployment
      metadata: {name: web, namespace: default}
      spec:
        replicas: 3
        selector: {matchLabels: {app: web}}
        template: {metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: web}]}}
    - {apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: web, namespace: default}, spec: {minAvailable: 2, selector: {matchLabels: {app: web}}}}
    - apiVersion: apps/v1
      kind: DaemonSet
      metadata: {name: agent, namespace: default}
      spec:
        selector: {matchLabels: {app: agent}}
        template: {metadata: {labels: {app: agent}}, spec: {containers: [{name: agent, image: agent}]}}
    - apiVersion: v1
      kind: Pod
      metadata: {name: mirror, namespace: default, labels: {app: mirror}, annotations: {kubernetes.io/config.mirror: hash}}
      spec: {nodeName: node-a, containers: [{name: c, image: c}]}
timeline:
  - {name: drain, at: 10s, drain: node-a}
expect:
  - {name: all-were-there, sometimes: 'pods().filter(p, p.?spec.?nodeName.orValue("") == "node-a").size() == 5'}
  - {name: within-budget, stays: 'deployment("default/web").status.readyReplicas >= 2'}
  - {name: others-stay, never: 'pods().exists(p, p.metadata.labels.app != "web" && has(p.metadata.deletionTimestamp))'}
  - name: drained
    eventually: |
      node("node-a").spec.unschedulable && deployment("default/web").status.readyReplicas == 3 &&
      pods().all(p, p.metadata.labels.app != "web" || p.spec.nodeName != "node-a")
    within: 15s
    of: drain
