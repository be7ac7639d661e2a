apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: lagging}
description: The event for the Secret of a Site is late.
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
  - {point: "operator: deliver Secret default/shop ADDED #1", delay: 5s}
seed: 1
until: 1m
expect:
  - {name: one-seed, atMost: [{count: 1, kind: ConfigMap, under: Site}]}
