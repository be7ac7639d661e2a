apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata:
  name: edited-while-it-moves
description: |
  A VM is restricted to its current node while it is migrating to another.
given:
  fixtures: [deckhouse/machine, ovn/port]
  fakes: [scheduler, kubelet, ovn, virt-controller, virt-handler, pod-gc]
controllers:
  - {name: kube-ovn-controller, type: kube-ovn}
  - {name: virtualization-controller, type: deckhouse, variant: vm-placement}
timeline:
  - name: moved
    at: 60s
    apply:
      apiVersion: kubevirt.io/v1
      kind: VirtualMachineInstanceMigration
      metadata: {name: migration, namespace: default, uid: migration-1}
      spec: {vmiName: vm}
  - name: edited
    at: 61s
    patch:
      kind: VirtualMachine.virtualization.deckhouse.io
      name: default/vm
      merge: {spec: {nodeSelector: {zone: a}}}
until: 400s
expect:
  - name: port-is-set-up
    eventually: port("vm.default").options["requested-chassis"] == "node-a,node-b"
    within: 1s
    ofWhen: vmim("default/migration").status.phase == "Scheduling"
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
  green: [none, scheduling-retry, target-pod-retry, both, wake]
