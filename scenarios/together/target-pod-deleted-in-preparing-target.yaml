apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata:
  name: target-pod-deleted-in-preparing-target
description: |
  The target pod of a VM's migration is deleted in phase PreparingTarget.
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
  - name: deleted
    when: vmim("default/migration").status.?phase.orValue("") == "PreparingTarget"
    delete: {kind: Pod, selector: kubevirt.io/migrationJobUID=migration-1}
until: 400s
expect:
  - name: runs
    eventually: dvm("default/vm").status.phase == "Running" && vmi("default/vm").status.phase == "Running"
    lasting: true
    within: 120s
    of: moved
  - name: migration-ends
    eventually: vmim("default/migration").status.phase in ["Succeeded", "Failed"]
    within: 120s
    of: moved
  - name: port-is-left-to-the-machine
    eventually: port("vm.default").?options.orValue({}) in [{}, {"requested-chassis":vmi("default/vm").status.nodeName}]
    lasting: true
    within: 120s
    of: moved
verdicts:
  green: [none, scheduling-retry, target-pod-retry, both, wake]
