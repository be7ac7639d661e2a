apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: qos-released-after-eip}
description: A QoSPolicy is deleted, and then the EIP that uses it. The policy must go too.
given:
  fakes: cluster
  exec: [{command: "*"}]
  objects:
    - {apiVersion: v1, kind: ConfigMap, metadata: {namespace: kube-system, name: ovn-vpc-nat-gw-config}, data: {enable-vpc-nat-gw: "true"}}
    - apiVersion: v1 # stands in for the gateway
      kind: Pod
      metadata: {namespace: kube-system, name: gw, labels: {app: vpc-nat-gw-gw, ovn.kubernetes.io/vpc-nat-gw: "true"}}
      spec: {containers: [{name: vpc-nat-gw, image: gw}]}
controllers: [{name: operator, type: tree}]
timeline:
  - at: 5s
    apply:
      apiVersion: kubeovn.io/v1
      kind: QoSPolicy
      metadata: {name: slow}
      spec: {bindingType: EIP, bandwidthLimitRules: [{name: in, direction: ingress, rateMax: "1", burstMax: "1", priority: 1}]}
  - at: 10s # an edit adds the finalizer in the old code too
    patch: {kind: QoSPolicy, name: slow, merge: {spec: {bandwidthLimitRules: [{name: in, direction: ingress, rateMax: "2", burstMax: "2", priority: 1}]}}}
  - at: 15s
    apply: {apiVersion: kubeovn.io/v1, kind: IptablesEIP, metadata: {name: eip}, spec: {natGwDp: gw, externalSubnet: ovn-default, qosPolicy: slow}}
  - {name: policy-deleted, when: 'iptableseip("eip").status.ready', after: 5s, delete: {kind: QoSPolicy, name: slow}}
  - {name: eip-deleted, once: policy-deleted, after: 5s, delete: {kind: IptablesEIP, name: eip}}
until: 2m
expect:
  - {name: finalizer-on-create, eventually: 'qospolicy("slow").metadata.finalizers.size() > 0', within: 4s, of: 5s}
  - {name: kept-while-used, never: 'iptableseip("eip") != null && qospolicy("slow") == null'}
  - {name: policy-goes, eventually: 'qospolicy("slow") == null', within: 60s, of: eip-deleted}
