apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata:
  name: finished-migration-replayed-last
description: |
  Kube-OVN restarts while the target pod of a VM's second migration is still starting.
  Ten seconds later it handles both migrations again, the finished first one last. The
  VMI still has the state of the first, so the port is pinned to the node that the VM is
  leaving and loses the options that the second migration needs.
given:
  fixtures: [ovn/moved-to-node-b, ovn/finished-older]
  fakes: [scheduler, kubelet, ovn, virt-controller, virt-handler]
  settings: {kubelet.startLatency: 20s}
controllers:
  - {name: kube-ovn-controller, type: kube-ovn}
timeline:
  - name: migrate
    at: 1s
    apply:
      apiVersion: kubevirt.io/v1
      kind: VirtualMachineInstanceMigration
      metadata: {name: newer, namespace: default, uid: migration-2}
      spec: {vmiName: vm}

  - name: restart
    when: port("vm.default").options == {"requested-chassis":"node-b,node-a", "activation-strategy":"rarp"}
    after: 10ms
    restart: kube-ovn-controller
until: 120s
expect:
  - name: succeeds
    eventually: vmim("default/newer").status.phase == "Succeeded" && vmi("default/vm").status.nodeName == "node-a"
    within: 60s
    of: migrate

  - name: options-hold
    always: >-
      !(vmim("default/newer") != null && vmim("default/newer").?status.?phase.orValue("") in
      ["Scheduled", "PreparingTarget", "TargetReady", "Running"]) ||
      port("vm.default").?options.orValue({}) == {"requested-chassis":"node-b,node-a", "activation-strategy":"rarp"}

  - name: options-stay
    stays: >-
      port("vm.default").?options.orValue({}) == {"requested-chassis":"node-b,node-a", "activation-strategy":"rarp"} ||
      vmim("default/newer").status.phase == "Succeeded"
verdicts:
  green: [wake]
  red:
    none: [options-hold, options-stay]
    scheduling-retry: [options-hold, options-stay]
    target-pod-retry: [options-hold, options-stay]
    both: [options-hold, options-stay]
