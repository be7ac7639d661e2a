apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: edited}
description: The image and the placement of a Site change.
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
    patch: {kind: Site, name: default/shop, merge: {spec: {image: "shop:1.1", nodeSelector: {kubernetes.io/os: linux}}}}
seed: 1
until: 4m
expect:
  - {name: path-independent, pathIndependent: true}
