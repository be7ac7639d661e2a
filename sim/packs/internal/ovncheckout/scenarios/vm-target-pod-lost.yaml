apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata:
  name: vm-target-pod-lost
description: The user migrates a VM, and its target pod is evicted after the port was set up.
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
  - name: evict
    when: port("vm.default").options == {"requested-chassis":"node-a,node-b", "activation-strategy":"rarp"}
    after: 500ms
    evict: {selector: kubevirt.io/migrationJobUID=migration-1}
until: 90s
expect:
  - name: port-is-released
    eventually: '!port("vm.default").?options["requested-chassis"].orValue("").contains(",")'
    within: 2s
    ofWhen: vmim("default/migration").status.phase == "Failed"
