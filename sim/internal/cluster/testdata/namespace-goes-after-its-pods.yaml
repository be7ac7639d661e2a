apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: namespace-goes-after-its-pods}
description: >
  The other objects of a deleted namespace outlast its pods, and are deleted once the last pod is gone.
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
  - {name: released, at: 90s, patch: {kind: Pod, name: shop/web, merge: {metadata: {finalizers: null}}}}
expect:
  - {name: pods-first, never: 'pod("shop/web") != null && configmap("shop/settings") == null'}
  - {name: goes, eventually: 'ns("shop") == null', within: 17s, of: released}
