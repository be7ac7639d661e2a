apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: edited-before-a-restart}
description: The PodDisruptionBudget of a WebApp is edited, and the operator restarts. The budget must be right again.
given:
  crds: [../../../../../../fixtures/examples/webapp/config/crd]
  fakes: cluster
controllers: [{name: operator, type: tree}]
timeline:
  - at: 1s
    apply:
      apiVersion: web.example.com/v1
      kind: WebApp
      metadata: {name: shop, namespace: default}
      spec: {image: "shop:1.0"}
  - name: edited
    at: 60s
    patch: {kind: PodDisruptionBudget, name: default/shop, merge: {spec: {maxUnavailable: 2}}}
  - at: 60100ms
    restart: operator
schedule:
  - {point: "user: patch PodDisruptionBudget default/shop #1", delay: 500ms}
seed: 1
until: 3m
expect:
  - name: budget-is-right
    eventually: poddisruptionbudget("default/shop").spec.maxUnavailable == 1
    within: 60s
    of: edited
    lasting: true
