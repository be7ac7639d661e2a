apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: retries}
given: {operator: Widget}
until: 10s
expect: [{name: backs-off, retriesBackOff: true, allowAbsent: true}]
