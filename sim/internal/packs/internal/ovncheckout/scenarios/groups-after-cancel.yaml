apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: groups-after-cancel}
description: A live migration is cancelled, so the VM stays on node-a. The VM's port must be in the port group of node-a again.
given:
  fixtures: [ovn/vm-on-node-a]
  fakes: [scheduler, kubelet, kube-ovn-cni, ovn, virt-controller, virt-handler]
controllers: [{name: operator, type: tree}]
timeline:
  - at: 10s
    apply: {apiVersion: kubevirt.io/v1, kind: VirtualMachineInstanceMigration, metadata: {namespace: default, name: move}, spec: {vmiName: vm}}
  - name: cancel
    when: vmim("default/move").status.phase == "Scheduling"
    after: 1s
    delete: {kind: VirtualMachineInstanceMigration, name: default/move}
until: 2m
expect:
  - {name: vm-stays, always: 'vmi("default/vm").status.nodeName == "node-a"'}
  - {name: back-in-its-group, eventually: '"vm.default" in portgroup("ovn.default.node.a").ports', of: cancel, within: 90s, lasting: true}
  - {name: restart-changes-nothing, restartChangesNothing: true}
