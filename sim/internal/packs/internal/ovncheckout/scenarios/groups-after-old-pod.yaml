apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: groups-after-old-pod}
description: The finished source pod of a live migration is deleted. The VM's port must stay in its port groups.
given:
  fixtures: [ovn/vm-on-node-a]
  fakes: [scheduler, kubelet, kube-ovn-cni, ovn, virt-controller, virt-handler]
controllers: [{name: operator, type: tree}]
timeline:
  - at: 10s
    apply: {apiVersion: kubevirt.io/v1, kind: VirtualMachineInstanceMigration, metadata: {namespace: default, name: move}, spec: {vmiName: vm}}
  - name: cleaned
    when: pod("default/virt-launcher-vm-source").status.phase == "Succeeded"
    after: 20s
    delete: {kind: Pod, name: default/virt-launcher-vm-source}
until: 2m
expect:
  - {name: still-in-a-group, eventually: '"vm.default" in portgroup("ovn.default.node.b").ports', of: cleaned, within: 30s, lasting: true}
