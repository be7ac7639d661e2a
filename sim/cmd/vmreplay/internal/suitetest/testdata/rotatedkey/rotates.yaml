# Five rotations give five different keys.
apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: rotates}
controllers: [{name: operator, type: tree}]
until: 5m
expect:
  - {name: each-key-is-new, eventually: 'secrets().size() >= 5', within: 290s}
