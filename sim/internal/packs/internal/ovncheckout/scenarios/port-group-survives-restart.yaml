apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: port-group-survives-restart}
description: The clean-up of security groups at the start must spare the port group of a policy.
given: {fakes: [cluster, ovn]}
controllers: [{name: operator, type: tree, args: [--enable-anp=true]}]
timeline:
  - {at: 1s, apply: {apiVersion: v1, kind: Pod, metadata: {namespace: default, name: web}, spec: {containers: [{name: web, image: web}]}}}
  - name: created
    at: 10s
    apply:
      apiVersion: policy.networking.k8s.io/v1alpha1
      kind: AdminNetworkPolicy
      metadata: {name: wall}
      spec: {priority: 10, subject: {namespaces: {}}, ingress: [{name: deny, action: Deny, from: [{namespaces: {}}]}]}
  - {at: 20s, restart: operator}
until: 90s
expect:
  - {name: port-group-created, eventually: 'portgroup("wall") != null', within: 5s, of: created}
  - {name: port-group-stays, eventually: '"web.default" in portgroup("wall").ports', within: 5s, of: created, lasting: true}
