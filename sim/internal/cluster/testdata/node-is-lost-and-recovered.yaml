apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: node-is-lost-and-recovered}
description: >
  The pods of a lost node leave their endpoints and are evicted. A Deployment replaces them, and a StatefulSet waits for the node.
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
    - apiVersion: apps/v1
      kind: StatefulSet
      metadata: {name: db, namespace: default}
      spec:
        selector: {matchLabels: {app: db}}
        template: {metadata: {labels: {app: db}}, spec: {containers: [{name: db, image: db}]}}
    - {apiVersion: v1, kind: Service, metadata: {name: db, namespace: default}, spec: {selector: {app: db}, ports: [{port: 5432}]}}
timeline:
  - {name: lost, at: 10s, loseNode: node-a}
  - {name: back, at: 10m, recoverNode: node-a}
expect:
  - {name: looks-ready, stays: 'node("node-a").status.conditions[0].status == "True"', for: 59s}
  - {name: unknown, eventually: 'node("node-a").status.conditions.all(c, c.status == "Unknown" && c.reason == "NodeStatusUnknown")', within: 51s, of: lost}
  - name: no-endpoint
    stays: |
      node("node-a").status.conditions[0].status == "Unknown" &&
      endpointslices().exists(s, s.metadata.name.startsWith("db-") && s.endpoints.size() == 1 && !s.endpoints[0].conditions.ready)
    for: 8m58s
  - {name: hangs, stays: 'has(pod("default/db-0").metadata.deletionTimestamp)', for: 3m55s}
  - {name: replaced, eventually: 'deployment("default/web").status.readyReplicas == 3 && pods().size() == 7', within: 6m, of: lost}
  - name: recovered
    eventually: |
      node("node-a").status.conditions.map(c, c.status) == ["True", "False", "False", "False"] && !has(node("node-a").spec.taints) &&
      pods().size() == 4 && statefulset("default/db").status.readyReplicas == 1
    within: 10s
    of: back
