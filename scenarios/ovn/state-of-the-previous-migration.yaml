apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata:
  name: state-of-the-previous-migration
  control: true
description: |
  A VM is migrated while its VMI still has the state of the previous migration, with
  different nodes. Kube-OVN distinguishes the two by their UIDs.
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
until: 120s
expect:
  - name: set-up
    eventually: port("vm.default").options == {"requested-chassis":"node-b,node-a", "activation-strategy":"rarp"}
    within: 1s
    ofWhen: vmim("default/second").status.phase == "Scheduling"

  - name: succeeds
    eventually: vmim("default/second").status.phase == "Succeeded" && vmi("default/vm").status.nodeName == "node-a"
    within: 60s
    of: migrate

  - name: options-hold
    always: >-
      !(vmim("default/second") != null && vmim("default/second").?status.?phase.orValue("") in
      ["Scheduled", "PreparingTarget", "TargetReady", "Running"]) ||
      port("vm.default").?options.orValue({}) == {"requested-chassis":"node-b,node-a", "activation-strategy":"rarp"}
verdicts:
  green: [none, scheduling-retry, target-pod-retry, both, wake]
