apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: drained}
description: A drain evicts the agent of a Site, and the node returns.
given:
  crds: [../../../../../../fixtures/examples/pairs/config/crd]
  fakes: cluster
  objects:
    - {apiVersion: v1, kind: ConfigMap, metadata: {name: audit, namespace: default}}
controllers: [{name: operator, type: tree}]
timeline:
  - at: 1s
    apply:
      apiVersion: pairs.example.com/v1
      kind: Site
      metadata: {name: shop, namespace: default}
      spec: {image: "shop:1.0"}
  - at: 70s
    drain: node-a
  - at: 100s
    uncordon: node-a
seed: 1
until: 4m
expect:
  - {name: repairs, repairs: true}
