apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: order}
controllers: [{name: operator, type: tree}]
timeline:
  - {at: 5s, apply: {apiVersion: v1, kind: Secret, metadata: {name: a, namespace: default}}}
  - {at: 6s, name: ordered, apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: a, namespace: default}}}
until: 1m
expect:
  - {name: account-comes, eventually: 'serviceaccount("default/a") != null', of: ordered, within: 20s}
