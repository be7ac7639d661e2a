apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: misspelled}
given: {objects: [{apiVersion: v1, kind: ConfigMap, metadata: {name: shop, namespace: default}}]}
until: 1m
expect: [{name: shop-is-deleted, eventually: 'configmap("default/shopp") == null', within: 30s}]
