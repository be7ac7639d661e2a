# Each process makes one key, and they all differ.
apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: restarts}
controllers: [{name: operator, type: tree}]
timeline:
  - {at: 10s, restart: operator}
  - {at: 20s, restart: operator}
  - {at: 30s, restart: operator}
  - {at: 40s, restart: operator}
until: 55s
expect:
  - {name: each-key-is-new, eventually: 'secrets().size() >= 5', within: 55s}
