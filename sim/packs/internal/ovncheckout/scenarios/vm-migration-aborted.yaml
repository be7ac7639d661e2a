apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata:
  name: vm-migration-aborted
description: The user migrates a VM, and aborts the migration while it runs.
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
  - name: abort
    when: vmim("default/migration").status.phase == "Running"
    after: 5ms
    delete: {kind: VirtualMachineInstanceMigration, name: default/migration}
until: 90s
expect:
  - name: port-is-released
    eventually: '!port("vm.default").?options["requested-chassis"].orValue("").contains(",")'
    within: 2s
    ofWhen: vmim("default/migration") == null && pods().filter(p, p.status.phase in ["Pending", "Running"]).size() == 1 && vmi("default/vm").status.?migrationState.hasValue()
