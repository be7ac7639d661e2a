apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata:
  name: phase-leaves-scheduling
description: |
  A live migration leaves phase Scheduling before Kube-OVN's next retry. Its pods do not
  wait for OVN, and the target pod is bound a minute late. The port is set up only in
  Scheduling, so a retry is not enough.
given:
  fixtures: [ovn/vm-on-node-a]
  fakes: [scheduler, kubelet, ovn, virt-controller, virt-handler]
  settings:
    network.gatesReadiness: "false"
    scheduler.latency: "60s"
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
    within: 100ms
    ofWhen: pods().exists(p, p.metadata.uid != "pod-source" && p.spec.?nodeName.orValue("") == "node-b")

  - name: succeeds
    eventually: vmim("default/migration").status.phase == "Succeeded" && vmi("default/vm").status.nodeName == "node-b"
    within: 90s
    of: migrate
verdicts:
  green: [wake]
  red:
    none: [set-up]
    scheduling-retry: [set-up]
    target-pod-retry: [set-up]
    both: [set-up]
