apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: crashed}
description: The operator crashes between two creations.
given:
  crds: [../../../../../../fixtures/examples/pairs/config/crd]
controllers: [{name: operator, type: tree}]
timeline:
  - at: 1s
    apply:
      apiVersion: pairs.example.com/v1
      kind: Site
      metadata: {name: shop, namespace: default}
      spec: {image: "shop:1.0"}
schedule:
  - {point: "operator: create Secret default/shop #1", crash: before}
seed: 1
until: 1m
expect:
  - {name: one-seed, atMost: [{count: 1, kind: ConfigMap, under: Site}]}
