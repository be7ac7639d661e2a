apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: starts}
controllers: [{name: operator, type: tree}]
until: 30s
expect: [{name: converges, settles: 10s}]
