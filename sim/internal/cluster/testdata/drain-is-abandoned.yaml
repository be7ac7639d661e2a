apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: drain-is-abandoned}
description: >
  A budget blocks a drain. After the node is uncordoned, no pod is evicted even though the budget is gone.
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
    - {apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: web, namespace: default}, spec: {minAvailable: 3, selector: {matchLabels: {app: web}}}}
timeline:
  - {at: 10s, drain: node-a}
  - {at: 62s, uncordon: node-a}
  - {at: 63s, delete: {kind: PodDisruptionBudget, name: default/web}}
expect:
  - {name: cordoned, sometimes: 'node("node-a").spec.unschedulable'}
  - {name: no-eviction, never: 'pods().exists(p, has(p.metadata.deletionTimestamp))'}
