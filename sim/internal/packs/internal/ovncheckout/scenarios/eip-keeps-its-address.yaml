apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: eip-keeps-its-address}
description: A ready OvnEip must report its address.
given: {fakes: cluster}
controllers: [{name: operator, type: tree}]
timeline:
  - at: 5s
    apply: {apiVersion: kubeovn.io/v1, kind: OvnEip, metadata: {name: eip}, spec: {externalSubnet: ovn-default, type: nat}}
until: 2m
expect:
  - {name: has-address, notAtEnd: 'ovneip("eip").status.ready && ovneip("eip").status.v4Ip == ""'}
