apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata:
  name: retries-a-deleted-migration
description: |
  A live migration is cancelled and deleted before Kube-OVN, whose cache is 50 ms
  stale, handles it. Kube-OVN treats NotFound like any other error, so it retries
  forever.
given:
  fixtures: [ovn/vm-on-node-a]
  fakes: [scheduler, kubelet, ovn, virt-controller, virt-handler]
controllers:
  - {name: kube-ovn-controller, type: kube-ovn}
informerDelays:
  - {process: kube-ovn-controller, kind: VirtualMachineInstanceMigration, lag: 50ms}
timeline:
  - name: migrate
    at: 1s
    apply:
      apiVersion: kubevirt.io/v1
      kind: VirtualMachineInstanceMigration
      metadata: {name: migration, namespace: default, uid: migration-1}
      spec: {vmiName: vm}

  - name: cancel
    when: vmim("default/migration").status.phase == "Scheduling"
    after: 5ms
    delete: {kind: VirtualMachineInstanceMigration, name: default/migration}
until: 120s
expect:
  - name: gone
    eventually: vmim("default/migration") == null
    within: 60s
    of: cancel
  - name: lets-go
    rate: {process: kube-ovn-controller, verb: get, kind: VirtualMachineInstanceMigration, object: default/migration, atMost: 8, per: 120s}
verdicts:
  green: [wake]
  red:
    none: [lets-go]
    scheduling-retry: [lets-go]
    target-pod-retry: [lets-go]
    both: [lets-go]
