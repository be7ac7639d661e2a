apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata:
  name: machine-controller-is-updated-in-a-move
description: |
  Deckhouse's controller is upgraded while a VM is migrating and its placement changes.
given:
  fixtures: [deckhouse/machine, ovn/port]
  fakes: [scheduler, kubelet, ovn, virt-controller, virt-handler, pod-gc]
controllers:
  - {name: older, type: deckhouse, variant: vm-placement, leaderElection: default/virtualization}
  - {name: virtualization-controller, type: deckhouse, leaderElection: default/virtualization}
  - {name: kube-ovn-controller, type: kube-ovn, variant: scheduling-retry}
timeline:
  - name: moved
    at: 60s
    apply:
      apiVersion: kubevirt.io/v1
      kind: VirtualMachineInstanceMigration
      metadata: {name: migration, namespace: default, uid: migration-1}
      spec: {vmiName: vm}
  - name: edited
    at: 60010ms
    patch:
      kind: VirtualMachine.virtualization.deckhouse.io
      name: default/vm
      merge: {spec: {nodeSelector: {zone: b}}}
  - name: older
    when: vmim("default/migration").status.?phase.orValue("") == "Scheduling"
    crash: older
until: 400s
expect:
  - name: runs
    eventually: dvm("default/vm").status.phase == "Running" && vmi("default/vm").status.phase == "Running"
    lasting: true
    within: 120s
    of: edited
  - name: migration-ends
    eventually: vmim("default/migration").status.phase in ["Succeeded", "Failed"]
    within: 120s
    of: moved
  - name: port-is-left-to-the-machine
    eventually: port("vm.default").?options.orValue({}) in [{}, {"requested-chassis":vmi("default/vm").status.nodeName}]
    lasting: true
    within: 120s
    of: edited
verdicts:
  green: [none, node-selector, vm-placement, placement, delete-kvvmi, restart-required, level, none-ee, node-selector-ee, vm-placement-ee, placement-ee, delete-kvvmi-ee, restart-required-ee, level-ee]
