apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: label-added, labels: [fixes]}
description: A running VM gets a label. The template of its KVVM must keep the metadata that the next launcher needs.
given:
  fixtures: [deckhouse/machine]
  fakes: [scheduler, kubelet, virt-controller, virt-handler, pod-gc]
controllers:
  - {name: operator, type: tree}
timeline:
  - name: labelled
    at: 10s
    patch: {kind: VirtualMachine.virtualization.deckhouse.io, name: default/vm, merge: {metadata: {labels: {team: blue}}}}
until: 20s
expect:
  - {name: label-arrives, eventually: 'vm("default/vm").metadata.labels.team == "blue"', within: 5s, of: labelled}
  - name: keeps-network-annotations
    stays: |
      ["cni.cilium.io/ipAddress", "network.deckhouse.io/networks-spec", "kubevirt.io/allow-pod-bridge-network-live-migration"]
        .all(key, key in vm("default/vm").spec.template.metadata.annotations)
  - name: keeps-security-label
    stays: '"security.deckhouse.io/skip-pss-check" in vm("default/vm").spec.template.metadata.labels'
