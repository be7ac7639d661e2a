apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata:
  name: pod-informer-behind
description: |
  Kube-OVN's pod cache is 20 ms stale when a live migration starts. It sees the
  migration before the target pod, and then the pod without a node, so neither patch is
  enough alone. The migration waits for the target pod, which waits for its network,
  which waits for Kube-OVN.
given:
  fixtures: [ovn/vm-on-node-a]
  fakes: [scheduler, kubelet, ovn, virt-controller, virt-handler]
controllers:
  - {name: kube-ovn-controller, type: kube-ovn}
informerDelays:
  - {process: kube-ovn-controller, kind: Pod, lag: 20ms}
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
  green: [both, wake]
  red:
    none: [set-up, succeeds]
    scheduling-retry: [set-up, succeeds]
    target-pod-retry: [set-up, succeeds]
