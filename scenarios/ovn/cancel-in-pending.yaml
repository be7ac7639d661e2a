apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata:
  name: cancel-in-pending
  control: true
description: |
  A live migration is cancelled in phase Pending. The VM stays on its node, and its port
  must not remain requested on both nodes.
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

  - name: cancel
    when: vmim("default/migration").status.phase == "Pending"
    after: 5ms
    delete: {kind: VirtualMachineInstanceMigration, name: default/migration}
until: 120s
expect:
  - name: gone
    eventually: vmim("default/migration") == null
    within: 60s
    of: cancel
  - name: port-is-left-to-the-machine
    allowAbsent: true
    eventually: '!port("vm.default").?options["requested-chassis"].orValue("").contains(",")'
    within: 2s
    ofWhen: vmim("default/migration") == null && !pods().exists(p, p.metadata.uid != "pod-source")
  - name: machine-stays
    never: vmi("default/vm").status.nodeName != "node-a"
verdicts:
  green: [none, scheduling-retry, target-pod-retry, both, wake]
