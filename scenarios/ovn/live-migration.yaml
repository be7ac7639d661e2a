apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata:
  name: live-migration
  control: true
description: |
  A VM is migrated, and nothing unusual happens. The target pod is bound before Kube-OVN
  sees the migration. Searches start from this scenario.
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
until: 120s
expect:
  # These checks describe the reference run.
  - name: set-up
    title: A migrating VM's port is not set up for the target node
    effect: OVN does not allow the port on both nodes in time; until it does, the target pod waits for its network
    skipInSearch: true
    eventually: port("vm.default").options == {"requested-chassis":"node-a,node-b", "activation-strategy":"rarp"}
    within: 1s
    ofWhen: vmim("default/migration").status.phase == "Scheduling"
  - name: succeeds
    title: A live migration does not succeed
    effect: the migration has not moved the VM to the target node after a minute
    skipInSearch: true
    eventually: vmim("default/migration").status.phase == "Succeeded" && vmi("default/vm").status.nodeName == "node-b"
    within: 60s
    of: migrate
  - name: port-follows
    title: A VM's port does not follow the VM to its new node
    effect: the migration has succeeded, but OVN does not assign the port to the target node alone
    skipInSearch: true
    eventually: port("vm.default").options == {"requested-chassis":"node-b"} || !has(port("vm.default").options)
    within: 1s
    ofWhen: vmim("default/migration").status.phase == "Succeeded"

  # These checks hold under every schedule. A migration may fail if the cluster is
  # slow, but must not stay in Scheduling forever. Once both nodes are known, its port
  # must be set up unless it has finished.
  - name: is-set-up
    title: A migrating VM's port is not set up for the target node
    effect: OVN does not allow the port on both nodes in time; until it does, the target pod waits for its network
    eventually: |
      port("vm.default").options == {"requested-chassis":"node-a,node-b", "activation-strategy":"rarp"} ||
      vmim("default/migration").status.phase in ["Succeeded", "Failed"]
    within: 1s
    ofWhen: |
      vmim("default/migration").status.phase == "Scheduling" &&
      pods().exists(p, p.metadata.uid != "pod-source" && p.spec.?nodeName.orValue("") == "node-b")
  - name: ends
    title: A live migration does not end
    effect: the migration neither succeeds nor fails in time, and KubeVirt admits no other migration of the VM meanwhile
    eventually: vmim("default/migration").status.phase in ["Succeeded", "Failed"]
    within: 60s
    ofWhen: vmim("default/migration").status.phase == "Scheduling"
  # A VM without a running pod on its node is gone, so its port may be in any state.
  - name: port-is-left-to-the-machine
    title: A VM's port is not reset after its migration ends
    effect: the port keeps options of the migration, or is assigned to a node on which the VM does not run
    eventually: |
      port("vm.default").?options.orValue({}) in [{}, {"requested-chassis":vmi("default/vm").status.nodeName}] ||
      !pods().exists(p, p.spec.?nodeName.orValue("") == vmi("default/vm").status.nodeName && p.status.phase == "Running")
    lasting: true
    within: 1s
    ofWhen: vmim("default/migration").status.phase in ["Succeeded", "Failed"]
verdicts:
  green: [none, scheduling-retry, target-pod-retry, both, wake]
