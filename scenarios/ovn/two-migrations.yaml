apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata:
  name: two-migrations
  control: true
description: |
  A VM is migrated to another node and back. In between, the completed pod of
  the first migration is deleted. Nothing unusual happens.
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

  - name: completed-pod-deleted
    when: pod("default/virt-launcher-vm-source").status.phase == "Succeeded"
    after: 10s
    delete: {kind: Pod, name: default/virt-launcher-vm-source, gracePeriod: 0s}

  - name: migrate-back
    at: 31s
    apply:
      apiVersion: kubevirt.io/v1
      kind: VirtualMachineInstanceMigration
      metadata: {name: second, namespace: default, uid: migration-2}
      spec: {vmiName: vm}
until: 120s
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
    within: 29s
    of: migrate

  - name: set-up-back
    skipInSearch: true
    eventually: port("vm.default").options == {"requested-chassis":"node-b,node-a", "activation-strategy":"rarp"}
    within: 1s
    ofWhen: vmim("default/second").status.phase == "Scheduling"

  - name: succeeds-back
    skipInSearch: true
    eventually: vmim("default/second").status.phase == "Succeeded" && vmi("default/vm").status.nodeName == "node-a"
    within: 60s
    of: migrate-back

  - name: port-follows
    skipInSearch: true
    eventually: port("vm.default").options == {"requested-chassis":"node-a"}
    within: 1s
    ofWhen: vmim("default/second").status.phase == "Succeeded"

  # These checks hold under every schedule. A migration may fail if the cluster is
  # slow, but must not stay in Scheduling forever. Once both nodes are known, its port
  # must be set up unless it has finished, and must stay set up while the VM migrates.
  - name: is-set-up
    eventually: |
      vmim("default/migration").status.phase in ["Succeeded", "Failed"] || pods().exists(p,
        p.metadata.?labels[?"kubevirt.io/migrationJobUID"].orValue("") == "migration-1" && port("vm.default").?options.orValue({}) ==
        {"requested-chassis":vmi("default/vm").status.nodeName + "," + p.spec.?nodeName.orValue(""), "activation-strategy":"rarp"})
    within: 1s
    ofWhen: |
      vmim("default/migration").status.phase == "Scheduling" && pods().exists(p,
        p.metadata.?labels[?"kubevirt.io/migrationJobUID"].orValue("") == "migration-1" && p.spec.?nodeName.orValue("") != "")
  - name: ends
    eventually: vmim("default/migration").status.phase in ["Succeeded", "Failed"]
    within: 60s
    ofWhen: vmim("default/migration").status.phase == "Scheduling"
  - name: is-set-up-back
    eventually: |
      vmim("default/second").status.phase in ["Succeeded", "Failed"] || pods().exists(p,
        p.metadata.?labels[?"kubevirt.io/migrationJobUID"].orValue("") == "migration-2" && port("vm.default").?options.orValue({}) ==
        {"requested-chassis":vmi("default/vm").status.nodeName + "," + p.spec.?nodeName.orValue(""), "activation-strategy":"rarp"})
    within: 1s
    ofWhen: |
      vmim("default/second").status.phase == "Scheduling" && pods().exists(p,
        p.metadata.?labels[?"kubevirt.io/migrationJobUID"].orValue("") == "migration-2" && p.spec.?nodeName.orValue("") != "")
  # KubeVirt deletes the migrations of a VMI that is deleted, so the check ends with the VMI.
  # No variant passes it if the reset after a failed migration is slow (hack/night/baseline.yaml).
  - name: options-hold
    stays: |
      !vmis().exists(v, v.metadata.uid == "vmi-1" && !has(v.metadata.deletionTimestamp)) ||
      vmim("default/second").status.phase in ["Succeeded", "Failed"] || pods().exists(p,
        p.metadata.?labels[?"kubevirt.io/migrationJobUID"].orValue("") == "migration-2" && p.spec.?nodeName.orValue("") != "" &&
        port("vm.default").?options[?"activation-strategy"].orValue("") == "rarp" &&
        port("vm.default").?options[?"requested-chassis"].orValue("").endsWith("," + p.spec.nodeName))
  - name: ends-back
    eventually: vmim("default/second").status.phase in ["Succeeded", "Failed"]
    within: 60s
    ofWhen: vmim("default/second").status.phase == "Scheduling"
  # A VM without a running pod on its node is gone, so its port may be in any state.
  - name: port-is-left-to-the-machine
    eventually: |
      port("vm.default").?options.orValue({}) in [{}, {"requested-chassis":vmi("default/vm").status.nodeName}] ||
      !pods().exists(p, p.spec.?nodeName.orValue("") == vmi("default/vm").status.nodeName && p.status.phase == "Running")
    lasting: true
    within: 1s
    ofWhen: |
      vmim("default/migration").status.phase in ["Succeeded", "Failed"] &&
      vmim("default/second").status.phase in ["Succeeded", "Failed"]
verdicts:
  green: [none, scheduling-retry, target-pod-retry, both, wake]
