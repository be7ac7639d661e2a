apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata:
  name: leader-election
  labels: [leader-election]
  control: true
description: |
  A VM is migrated while two replicas of Kube-OVN elect a leader. There are two API
  servers, one of which may lag. Searches start from this scenario to test a leader that
  is partitioned, killed or loses its lease.
given:
  fixtures: [ovn/vm-on-node-a]
  fakes: [scheduler, kubelet, ovn, virt-controller, virt-handler]
  settings: {kube-apiserver.replicas: 2}
controllers:
  - {name: kube-ovn-controller, type: kube-ovn, replicas: 2, leaderElection: kube-system/kube-ovn-controller}
timeline:
  - name: migrate
    at: 5s
    apply:
      apiVersion: kubevirt.io/v1
      kind: VirtualMachineInstanceMigration
      metadata: {name: migration, namespace: default, uid: migration-1}
      spec: {vmiName: vm}
until: 120s
expect:
  - name: one-leads
    leaderOnly: kube-system/kube-ovn-controller
  - name: the-other-takes-over
    sometimes: lease("kube-system/kube-ovn-controller").spec.holderIdentity == "kube-ovn-controller-2"
  - name: succeeds
    skipInSearch: true
    eventually: vmim("default/migration").status.phase == "Succeeded" && vmi("default/vm").status.nodeName == "node-b"
    within: 60s
    of: migrate
  - name: ends
    eventually: vmim("default/migration").status.phase in ["Succeeded", "Failed"]
    within: 60s
    ofWhen: vmim("default/migration").status.phase == "Scheduling"
verdicts:
  green: [none, scheduling-retry, target-pod-retry, both, wake]
