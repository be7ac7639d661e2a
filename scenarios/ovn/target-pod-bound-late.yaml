apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata:
  name: target-pod-bound-late
description: |
  The target pod of a live migration is bound 180 ms late. When Kube-OVN sees the
  migration, the pod is in its cache but has no node.
given:
  fixtures: [ovn/vm-on-node-a]
  fakes: [scheduler, kubelet, ovn, virt-controller, virt-handler]
  settings:
    scheduler.latency: "180ms"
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
until: 120s
expect:
  - name: set-up
    eventually: port("vm.default").options == {"requested-chassis":"node-a,node-b", "activation-strategy":"rarp"}
    within: 1s
    ofWhen: vmim("default/migration").status.phase == "Scheduling"

  - name: succeeds
    eventually: vmim("default/migration").status.phase == "Succeeded" && vmi("default/vm").status.nodeName == "node-b"
    within: 60s
    of: migrate
verdicts:
  green: [scheduling-retry, both, wake]
  red:
    none: [set-up, succeeds]
    target-pod-retry: [set-up, succeeds]
