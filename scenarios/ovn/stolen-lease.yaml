apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata:
  name: stolen-lease
  labels: [leader-election]
description: |
  Kube-OVN's lease is given to the other replica just before the leader sets up a
  port. The leader notices only when its renewal fails, so both act for a few
  seconds. That is harmless here because both make the same writes, but a check
  detects it.
given:
  fixtures: [ovn/vm-on-node-a]
  fakes: [scheduler, kubelet, ovn, virt-controller, virt-handler]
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
schedule:
  - point: "kube-ovn-controller: call ovn-nb vm.default set-migrate-options #1"
    steal: true
until: 120s
expect:
  - name: one-leads
    leaderOnly: kube-system/kube-ovn-controller
  - name: the-other-takes-over
    eventually: lease("kube-system/kube-ovn-controller").spec.holderIdentity == "kube-ovn-controller-2"
    lasting: true
    within: 15s
    of: migrate
  - name: succeeds
    eventually: vmim("default/migration").status.phase == "Succeeded" && vmi("default/vm").status.nodeName == "node-b"
    within: 60s
    of: migrate
  - name: port-follows
    eventually: port("vm.default").options == {"requested-chassis":"node-b"} || !has(port("vm.default").options)
    within: 1s
    ofWhen: vmim("default/migration").status.phase == "Succeeded"
verdicts:
  red:
    none: [one-leads]
    scheduling-retry: [one-leads]
    target-pod-retry: [one-leads]
    both: [one-leads]
    wake: [one-leads]
