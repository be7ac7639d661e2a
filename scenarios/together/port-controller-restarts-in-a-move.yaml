apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata:
  name: port-controller-restarts-in-a-move
description: |
  Kube-OVN's controller restarts while a VM is migrating.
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
  - name: restarted
    when: vmim("default/migration").status.?phase.orValue("") == "Scheduling"
    restart: kube-ovn-controller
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
