apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: deleted}
description: A Site is deleted.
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
    delete: {kind: Site, name: default/shop}
seed: 1
until: 4m
expect:
  - {name: cleans-up, cleansUp: true}
