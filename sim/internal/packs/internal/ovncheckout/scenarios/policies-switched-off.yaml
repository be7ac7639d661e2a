apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: policies-switched-off}
description: The controller is restarted with --enable-np=false. The address sets of a NetworkPolicy must go.
given: {fakes: [cluster, ovn]}
controllers: [{name: operator, type: tree}]
timeline:
  - {at: 1s, apply: {apiVersion: v1, kind: Pod, metadata: {namespace: default, name: web}, spec: {containers: [{name: web, image: web}]}}}
  - name: created
    at: 5s
    apply:
      apiVersion: networking.k8s.io/v1
      kind: NetworkPolicy
      metadata: {namespace: default, name: wall}
      spec: {podSelector: {}, policyTypes: [Ingress], ingress: [{from: [{podSelector: {}}]}]}
  - {name: switched-off, at: 20s, restart: {process: operator, args: [--enable-np=false]}}
until: 2m
expect:
  - {name: sets-created, eventually: 'addresssets().exists(a, a.name.startsWith("wall."))', within: 10s, of: created}
  - {name: sets-go, eventually: '!addresssets().exists(a, a.name.startsWith("wall."))', within: 1m, of: switched-off, lasting: true}
