apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata:
  name: port-lost-without-machine
description: |
  A VMI that has no VirtualMachine was migrated. A user deletes the completed pod that
  it left behind. The port is deleted with the pod, although the VMI is running on
  another node.
given:
  fixtures: [ovn/moved-to-node-b]
controllers:
  - {name: kube-ovn-controller, type: kube-ovn}
timeline:
  - at: 1s
    delete: {kind: VirtualMachine.kubevirt.io, name: default/vm}
  - at: 10s
    delete: {kind: Pod, name: default/virt-launcher-vm-first, gracePeriod: 0s}
until: 30s
expect:
  - name: port-stays
    always: port("vm.default") != null
verdicts:
  green: [wake]
  red:
    none: [port-stays]
    scheduling-retry: [port-stays]
    target-pod-retry: [port-stays]
    both: [port-stays]
