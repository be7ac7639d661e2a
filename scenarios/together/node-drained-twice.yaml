apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata:
  name: node-drained-twice
description: |
  A VM's node is drained, and a minute later so is the node that it migrated to.
given:
  fixtures: [deckhouse/machine, ovn/port]
  fakes: [scheduler, kubelet, ovn, virt-controller, virt-handler, pod-gc]
controllers:
  - {name: kube-ovn-controller, type: kube-ovn}
  - {name: virtualization-controller, type: deckhouse, variant: vm-placement}
timeline:
  - {at: 59s, cordon: node-a}
  - name: first
    at: 60s
    apply:
      apiVersion: kubevirt.io/v1
      kind: VirtualMachineInstanceMigration
      metadata: {name: first, namespace: default, uid: first-1}
      spec: {vmiName: vm}
  - {at: 118s, uncordon: node-a}
  - {at: 119s, cordon: node-b}
  - name: second
    at: 120s
    apply:
      apiVersion: kubevirt.io/v1
      kind: VirtualMachineInstanceMigration
      metadata: {name: second, namespace: default, uid: second-1}
      spec: {vmiName: vm}
until: 400s
expect:
  - name: comes-back
    eventually: vmim("default/second").status.phase == "Succeeded" && vmi("default/vm").status.nodeName == "node-a"
    within: 60s
    of: second
  - name: runs
    eventually: dvm("default/vm").status.phase == "Running" && vmi("default/vm").status.phase == "Running"
    lasting: true
    within: 120s
    of: second
  - name: port-is-left-to-the-machine
    eventually: port("vm.default").?options.orValue({}) in [{}, {"requested-chassis":vmi("default/vm").status.nodeName}]
    lasting: true
    within: 120s
    of: second
verdicts:
  green: [none, scheduling-retry, target-pod-retry, both, wake]
