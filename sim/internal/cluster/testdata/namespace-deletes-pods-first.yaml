apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: namespace-deletes-pods-first}
description: >
  The namespace controller deletes pods first, and nothing else while one is left.
given:
  fakes: cluster
  objects:
    - {apiVersion: v1, kind: Namespace, metadata: {name: shop}}
    - {apiVersion: v1, kind: ConfigMap, metadata: {name: settings, namespace: shop}}
    - apiVersion: v1
      kind: Pod
      metadata: {name: web, namespace: shop, finalizers: [shop.example/held]}
      spec: {containers: [{name: web, image: web}]}
timeline:
  - {at: 30s, delete: {kind: Namespace, name: shop}}
until: 3m
expect:
  - {name: settings-stay, always: 'configmap("shop/settings") != null'}
