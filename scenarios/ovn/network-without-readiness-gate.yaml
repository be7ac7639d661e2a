apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata:
  name: network-without-readiness-gate
  control: true
description: |
  A VM is migrated, and its pods become ready without waiting for OVN, as with a
  secondary interface. The target pod is bound early enough for the port to be set
  up.
given:
  fixtures: [ovn/vm-on-node-a]
  fakes: [scheduler, kubelet, ovn, virt-controller, virt-handler]
  settings:
    network.gatesReadiness: "false"
    virt-handler.transfer: 150s # the longest that the simulation allows for 1 GiB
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
until: 240s
expect:
  # These checks describe the reference run.
  - name: set-up
    skipInSearch: true
    eventually: port("vm.default").options == {"requested-chassis":"node-a,node-b", "activation-strategy":"rarp"}
    within: 1s
    ofWhen: vmim("default/migration").status.phase == "Scheduling"

  - name: succeeds
    skipInSearch: true
    eventually: vmim("default/migration").status.phase == "Succeeded" && vmi("default/vm").status.nodeName == "node-b"
    within: 180s
    of: migrate

  - name: port-follows
    skipInSearch: true
    eventually: port("vm.default").options == {"requested-chassis":"node-b"}
    within: 1s
    ofWhen: vmim("default/migration").status.phase == "Succeeded"

  # These checks hold under every schedule. The transfer is long enough that the migration
  # is still running after all delayed events arrive, so its port must be set up.
  - name: is-set-up
    eventually: |
      port("vm.default").options == {"requested-chassis":"node-a,node-b", "activation-strategy":"rarp"} ||
      vmim("default/migration").status.phase in ["Succeeded", "Failed"]
    within: 1s
    ofWhen: |
      vmim("default/migration").status.phase == "Scheduling" &&
      pods().exists(p, p.metadata.uid != "pod-source" && p.spec.?nodeName.orValue("") == "node-b")
  # A VM without a running pod on its node is gone, so its port may be in any state.
  - name: port-is-left-to-the-machine
    eventually: |
      port("vm.default").?options.orValue({}) in [{}, {"requested-chassis":vmi("default/vm").status.nodeName}] ||
      !pods().exists(p, p.spec.?nodeName.orValue("") == vmi("default/vm").status.nodeName && p.status.phase == "Running")
    lasting: true
    within: 1s
    ofWhen: vmim("default/migration").status.phase in ["Succeeded", "Failed"]
verdicts:
  green: [none, scheduling-retry, target-pod-retry, both, wake]
