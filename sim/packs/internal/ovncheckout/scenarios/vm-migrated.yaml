apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata:
  name: vm-migrated
description: The user migrates a VM to another node.
given:
  crds: [../crds]
  fixtures: [ovn/vm-on-node-a]
  objects:
    - {apiVersion: v1, kind: Namespace, metadata: {name: default}}
    - {apiVersion: v1, kind: Namespace, metadata: {name: kube-system}}
  fakes: [scheduler, kubelet, ovn, virt-controller, virt-handler]
controllers:
  - {name: operator, type: tree}
timeline:
  - name: migrate
    at: 20s
    apply:
      apiVersion: kubevirt.io/v1
      kind: VirtualMachineInstanceMigration
      metadata: {name: migration, namespace: default, uid: migration-1}
      spec: {vmiName: vm}
until: 90s
expect:
  - name: succeeds
    skipInSearch: true
    eventually: vmim("default/migration").status.phase == "Succeeded" && vmi("default/vm").status.nodeName == "node-b"
    within: 60s
    of: migrate
  - name: port-is-set-up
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
