apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: anp-rule-renamed}
description: A rule of an AdminNetworkPolicy is renamed. Its ACL must name the new address set.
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
      spec: {priority: 10, subject: {namespaces: {}}, ingress: [{name: before, action: Deny, from: [{namespaces: {}}]}]}
  - name: renamed
    at: 30s
    patch: {kind: AdminNetworkPolicy, name: wall, merge: {spec: {ingress: [{name: after, action: Deny, from: [{namespaces: {}}]}]}}}
until: 70s
expect:
  - name: acl-follows
    eventually: portgroup("wall").acls.exists(a, addresssets().exists(s, s.name.contains("after") && acl(a).match.contains(s.name)))
    within: 5s
    of: renamed
    lasting: true
  - {name: same-as-fresh, pathIndependent: true}
  - {name: restart-changes-nothing, restartChangesNothing: true}
