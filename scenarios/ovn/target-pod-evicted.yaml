apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata:
  name: target-pod-evicted
  control: true
description: |
  The target pod of a live migration is evicted after the port was set up. The migration
  fails, and the port must not remain requested on both nodes.
given:
  fixtures: [ovn/vm-on-node-a]
  fakes: [scheduler, kubelet, ovn, virt-controller, virt-handler]
controllers:
  - {name: kube-ovn-controller, type: kube-ovn}
timeline:
  - name: migrate
    at: 1s
    apply:
      apiVersion: kubevirt.io/v1
      kind: VirtualMachineInstanceMigration
      metadata: {name: migration, namespace: default, uid: migration-1}
      spec: {vmiName: vm}

  - name: evicted
    when: port("vm.default").options == {"requested-chassis":"node-a,node-b", "activation-strategy":"rarp"}
    after: 500ms
    evict: {selector: kubevirt.io/migrationJobUID=migration-1}
until: 120s
expect:
  - name: fails
    title: A migration does not fail after its target pod is evicted
    effect: the migration has lost its target pod, but does not reach the phase Failed
    eventually: vmim("default/migration").status.phase == "Failed"
    within: 60s
    of: evicted
  - name: port-is-left-to-the-machine
    title: A VM's port is not reset after its migration ends
    effect: OVN still allows the port on both nodes, although the migration has failed
    eventually: '!port("vm.default").?options["requested-chassis"].orValue("").contains(",")'
    within: 2s
    ofWhen: vmim("default/migration").status.phase == "Failed"
  - name: machine-stays
    title: A VM changes its node although its migration was stopped
    effect: the VM is no longer on the source node
    never: vmi("default/vm").status.nodeName != "node-a"
verdicts:
  green: [none, scheduling-retry, target-pod-retry, both, wake]
