apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata:
  name: target-unschedulable
  labels: [slow]
  control: true
description: |
  A live migration has no node to go to. The only other node is cordoned, so KubeVirt
  deletes the target pod after 300 s and the migration fails. The VM keeps running, and
  its port has no migration options.
given:
  fixtures: [ovn/vm-on-node-a]
  fakes: [scheduler, kubelet, ovn, virt-controller, virt-handler]
controllers:
  - {name: kube-ovn-controller, type: kube-ovn}
timeline:
  - at: 500ms
    cordon: node-b

  - name: migrate
    at: 1s
    apply:
      apiVersion: kubevirt.io/v1
      kind: VirtualMachineInstanceMigration
      metadata: {name: migration, namespace: default, uid: migration-1}
      spec: {vmiName: vm}
until: 400s
expect:
  - name: fails-at-the-time-out
    eventually: vmim("default/migration").status.phase == "Failed"
    within: 302s
    of: migrate
  - name: no-set-up
    allowAbsent: true
    never: port("vm.default").options["requested-chassis"] == "node-a,node-b"
  - name: machine-stays
    never: vmi("default/vm").status.nodeName != "node-a"
verdicts:
  green: [none, scheduling-retry, target-pod-retry, both, wake]
