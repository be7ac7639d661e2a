apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata:
  name: older-pod-deleted
description: |
  A user deletes the completed pod of an earlier migration while the VM is
  being migrated again. Deleting any launcher pod of a VM removes the port's
  migration options. Nothing sets them again, so the target pod waits for its
  network.
given:
  fixtures: [ovn/moved-to-node-b, ovn/finished-first]
  fakes: [scheduler, kubelet, ovn, virt-controller, virt-handler]
controllers:
  - {name: kube-ovn-controller, type: kube-ovn}
timeline:
  - name: migrate
    at: 1s
    apply:
      apiVersion: kubevirt.io/v1
      kind: VirtualMachineInstanceMigration
      metadata: {name: second, namespace: default, uid: migration-2}
      spec: {vmiName: vm}

  - name: older-pod-deleted
    when: port("vm.default").options == {"requested-chassis":"node-b,node-a", "activation-strategy":"rarp"}
    delete: {kind: Pod, name: default/virt-launcher-vm-first, gracePeriod: 0s}
until: 120s
expect:
  - name: succeeds
    eventually: vmim("default/second").status.phase == "Succeeded" && vmi("default/vm").status.nodeName == "node-a"
    within: 60s
    of: migrate

  - name: options-hold
    always: >-
      !(vmim("default/second") != null && vmim("default/second").?status.?phase.orValue("") in
      ["Scheduled", "PreparingTarget", "TargetReady", "Running"]) ||
      port("vm.default").?options.orValue({}) == {"requested-chassis":"node-b,node-a", "activation-strategy":"rarp"}

  - name: options-stay
    stays: >-
      port("vm.default").?options.orValue({}) == {"requested-chassis":"node-b,node-a", "activation-strategy":"rarp"} ||
      vmim("default/second").status.phase == "Succeeded"
verdicts:
  green: [wake]
  red:
    none: [succeeds, options-stay]
    scheduling-retry: [succeeds, options-stay]
    target-pod-retry: [succeeds, options-stay]
    both: [succeeds, options-stay]
