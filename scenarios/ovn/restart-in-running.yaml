apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata:
  name: restart-in-running
  control: true
description: |
  Kube-OVN restarts while a VM's second migration is in phase Running. The new process
  handles all migrations again, starting with the finished first one.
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

  - name: restart
    when: vmim("default/second").status.phase == "Running"
    after: 5ms
    restart: kube-ovn-controller
until: 120s
expect:
  - name: succeeds
    eventually: vmim("default/second").status.phase == "Succeeded" && vmi("default/vm").status.nodeName == "node-a"
    within: 60s
    of: migrate

  - name: port-follows
    eventually: port("vm.default").options == {"requested-chassis":"node-a"}
    within: 1s
    ofWhen: vmim("default/second").status.phase == "Succeeded"

  - name: options-hold
    always: >-
      !(vmim("default/second") != null && vmim("default/second").?status.?phase.orValue("") in
      ["Scheduled", "PreparingTarget", "TargetReady", "Running"]) ||
      port("vm.default").?options.orValue({}) == {"requested-chassis":"node-b,node-a", "activation-strategy":"rarp"}
verdicts:
  green: [none, scheduling-retry, target-pod-retry, both, wake]
