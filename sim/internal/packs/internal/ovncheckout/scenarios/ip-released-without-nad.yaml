apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: ip-released-without-nad}
description: A pod with an IPAM-only attachment is deleted after the attachment's definition.
given:
  fakes: cluster
  objects:
    - apiVersion: k8s.cni.cncf.io/v1
      kind: NetworkAttachmentDefinition
      metadata: {namespace: default, name: side}
      spec: {config: '{"cniVersion":"0.3.1","type":"ipvlan","ipam":{"type":"kube-ovn","provider":"side.default"}}'}
controllers: [{name: operator, type: tree}]
timeline:
  - at: 1s
    apply: {apiVersion: kubeovn.io/v1, kind: Subnet, metadata: {name: side}, spec: {cidrBlock: 10.77.0.0/24, provider: side.default}}
  - at: 5s
    apply:
      apiVersion: v1
      kind: Pod
      metadata: {namespace: default, name: web, annotations: {k8s.v1.cni.cncf.io/networks: default/side}}
      spec: {containers: [{name: web, image: web}]}
  - {name: nad-deleted, when: 'ip("web.default.side.default") != null', after: 10s, delete: {kind: NetworkAttachmentDefinition, name: default/side}}
  - {name: pod-deleted, once: nad-deleted, after: 5s, delete: {kind: Pod, name: default/web}}
until: 2m
expect:
  - {name: ip-goes, eventually: 'ip("web.default.side.default") == null', within: 60s, of: pod-deleted}
