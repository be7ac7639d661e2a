apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: eip-deleted-during-restart}
description: An OvnEip is deleted while the controller restarts.
given: {fakes: cluster, settings: {kube-apiserver.latency: 5ms}} # at 1ms, eip-keeps-its-address hides this bug
controllers: [{name: operator, type: tree}]
timeline:
  - at: 5s
    apply: {apiVersion: kubeovn.io/v1, kind: OvnEip, metadata: {name: eip}, spec: {externalSubnet: ovn-default, type: nat}}
  - {name: down, when: 'ovneip("eip").status.ready && ovneip("eip").status.v4Ip != ""', after: 5s, restart: operator}
  - {name: deleted, once: down, delete: {kind: OvnEip, name: eip}}
until: 2m
expect:
  - {name: eip-goes, eventually: 'ovneip("eip") == null', within: 90s, of: deleted}
