apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata:
  name: no-node-to-move-to
description: |
  A VM's migration has no node to go to. By the time a node is available, the VM's placement has changed.
given:
  fixtures: [deckhouse/machine, ovn/port]
  fakes: [scheduler, kubelet, ovn, virt-controller, virt-handler, pod-gc]
controllers:
  - {name: kube-ovn-controller, type: kube-ovn}
  - {name: virtualization-controller, type: deckhouse, variant: vm-placement}
timeline:
  - {at: 30s, cordon: node-b}
  - name: moved
    at: 60s
    apply:
      apiVersion: kubevirt.io/v1
      kind: VirtualMachineInstanceMigration
      metadata: {name: migration, namespace: default, uid: migration-1}
      spec: {vmiName: vm}
  - name: edited
    at: 90s
    patch:
      kind: VirtualMachine.virtualization.deckhouse.io
      name: default/vm
      merge: {spec: {nodeSelector: {zone: b}}}
  - {name: back, at: 100s, uncordon: node-b}
until: 400s
expect:
  - name: runs
    eventually: dvm("default/vm").status.phase == "Running" && vmi("default/vm").status.phase == "Running"
    lasting: true
    within: 120s
    of: back
  - name: migration-ends
    eventually: vmim("default/migration").status.phase in ["Succeeded", "Failed"]
    within: 120s
    of: moved
  - name: port-is-left-to-the-machine
    eventually: port("vm.default").?options.orValue({}) in [{}, {"requested-chassis":vmi("default/vm").status.nodeName}]
    lasting: true
    within: 120s
    of: back
verdicts:
  green: [scheduling-retry, both, wake]
  red:
    none: [migration-ends]
    target-pod-retry: [migration-ends]
