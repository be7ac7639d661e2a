apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: pod-without-address}
description: A pod runs with the address that the controller gave it. While the controller is down, a new pod gets no address and has to wait.
given: {fakes: cluster}
controllers: [{name: operator, type: tree}]
timeline:
  - {at: 1s, apply: {apiVersion: v1, kind: Pod, metadata: {namespace: default, name: early}, spec: {containers: [{name: web, image: web}]}}}
  - {at: 10s, crash: operator}
  - {at: 20s, apply: {apiVersion: v1, kind: Pod, metadata: {namespace: default, name: late}, spec: {containers: [{name: web, image: web}]}}}
  - {name: back, at: 70s, restart: operator}
until: 140s
expect:
  - {name: same-address, eventually: 'pod("default/early").status.podIP == pod("default/early").metadata.annotations["ovn.kubernetes.io/ip_address"]', within: 9s, lasting: true}
  - {name: waits, eventually: 'pod("default/late").status.phase == "Pending"', within: 0s, of: back}
  - {name: starts, eventually: 'pod("default/late").status.podIP == pod("default/late").metadata.annotations["ovn.kubernetes.io/ip_address"]', within: 60s, of: back, lasting: true}
