apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata:
  name: port-lost-after-new-list
description: |
  The completed pod of an earlier migration is deleted while the controller's pod watch
  is broken. The pod is missing from the relist, and the controller never saw its
  deletionTimestamp. It concludes that the VM is gone and deletes the running VM's
  port.
given:
  fixtures: [ovn/moved-to-node-b]
controllers:
  - {name: kube-ovn-controller, type: kube-ovn}
timeline:
  - at: 10s
    delete: {kind: Pod, name: default/virt-launcher-vm-first, gracePeriod: 0s}
schedule:
  - point: "kube-ovn-controller: deliver Pod default/virt-launcher-vm-first MODIFIED #1"
    break: gone
until: 60s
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
