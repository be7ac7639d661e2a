apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata:
  name: migration-state-missing
description: |
  KubeVirt never writes the status.migrationState of a live migration. The source pod
  was missing from virt-controller's cache at first, and the next write was lost.
  Everything else is known, but Kube-OVN returns before checking it.
given:
  fixtures: [ovn/vm-on-node-a, ovn/target-pod-on-node-b]
controllers:
  - {name: kube-ovn-controller, type: kube-ovn}
timeline:
  - name: scheduling
    at: 1s
    apply:
      apiVersion: kubevirt.io/v1
      kind: VirtualMachineInstanceMigration
      metadata: {name: migration, namespace: default, uid: migration-1, labels: {kubevirt.io/vmi-name: vm}}
      spec: {vmiName: vm}
      status: {phase: Scheduling}
until: 60s
expect:
  - name: set-up
    eventually: port("vm.default").options == {"requested-chassis":"node-a,node-b", "activation-strategy":"rarp"}
    within: 1s
    of: scheduling
verdicts:
  green: [wake]
  red:
    none: [set-up]
    scheduling-retry: [set-up]
    target-pod-retry: [set-up]
    both: [set-up]
