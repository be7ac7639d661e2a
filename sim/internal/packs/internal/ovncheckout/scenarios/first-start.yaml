apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: first-start}
description: The Vpc cache lags during a fresh installation. The join switch must still be created.
given: {fakes: cluster}
controllers: [{name: operator, type: tree}]
schedule:
  - {point: "operator: deliver Vpc ovn-cluster MODIFIED #1", delay: 5s}
until: 100s
expect:
  - {name: comes-up, eventually: 'vpc("ovn-cluster").status.standby && logicalswitch("join") != null', within: 70s, lasting: true}
