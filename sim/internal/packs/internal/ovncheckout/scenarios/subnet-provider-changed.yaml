apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: subnet-provider-changed}
description: A Subnet is handed to a provider that is not OVN. Nothing of it may remain that a restart would remove.
given:
  fixtures: [ovn/vm-on-node-a]
  fakes: [scheduler, kubelet, kube-ovn-cni, ovn]
controllers:
  - {name: operator, type: tree}
timeline:
  - at: 1s
    apply:
      apiVersion: kubeovn.io/v1
      kind: Subnet
      metadata: {name: shop}
      spec: {protocol: IPv4, cidrBlock: 10.66.0.0/24, gateway: 10.66.0.1}
  - at: 31s
    patch: {kind: Subnet, name: shop, merge: {spec: {provider: macvlan.default}}}
until: 90s
expect:
  - name: restart-changes-nothing
    restartChangesNothing: true
