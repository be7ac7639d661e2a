apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: querier-subnet-deleted}
description: A Subnet with multicast snooping is deleted. The Subnet must go, and so must the address of its querier.
given: {fakes: cluster}
controllers: [{name: operator, type: tree}]
timeline:
  - name: created
    at: 1s
    apply: {apiVersion: kubeovn.io/v1, kind: Subnet, metadata: {name: video}, spec: {protocol: IPv4, cidrBlock: 10.66.0.0/24, enableMulticastSnoop: true}}
  - {name: removed, at: 15s, delete: {kind: Subnet, name: video}}
until: 60s
expect:
  - {name: has-a-querier, eventually: 'ips().exists(i, i.spec.subnet == "video")', of: created, within: 14s, skipInSearch: true}
  - {name: all-gone, eventually: 'subnet("video") == null && !ips().exists(i, i.spec.subnet == "video")', of: removed, within: 40s, lasting: true}
