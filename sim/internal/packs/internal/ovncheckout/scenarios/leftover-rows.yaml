apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: leftover-rows}
description: The database holds an address set of a NetworkPolicy, and the controller starts with --enable-np=false. The set must go.
given:
  fakes: [cluster, ovn]
  objects:
    - apiVersion: ovn.vmreplay/v1
      kind: AddressSet
      metadata: {name: wall.default.ingress.allow.IPv4.0}
      externalIDs: {np: default/wall/ingress, vendor: kube-ovn}
controllers: [{name: operator, type: tree, args: [--enable-np=false]}]
until: 90s
expect:
  - {name: set-goes, eventually: 'addressset("wall.default.ingress.allow.IPv4.0") == null', within: 1m, lasting: true}
