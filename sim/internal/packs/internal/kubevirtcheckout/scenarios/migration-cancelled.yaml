apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: migration-cancelled}
description: A migration is deleted while it runs.
given:
  fakes: [scheduler, kubelet, virt-handler]
controllers: [{name: operator, type: tree}]
timeline:
  - name: created
    at: 0s
    apply:
      apiVersion: kubevirt.io/v1
      kind: VirtualMachine
      metadata: {namespace: default, name: vm}
      spec: {runStrategy: Always, template: {spec: {domain: {devices: {}, resources: {requests: {memory: 1Gi}}}}}}
  - when: vmi("default/vm").status.phase == "Running"
    after: 5s
    apply: {apiVersion: kubevirt.io/v1, kind: VirtualMachineInstanceMigration, metadata: {namespace: default, name: move}, spec: {vmiName: vm}}
  - {name: cancelled, when: 'vmim("default/move").status.phase == "Running"', delete: {kind: VirtualMachineInstanceMigration, name: default/move}}
until: 3m
expect:
  - name: is-removed
    title: A cancelled migration is not removed
    effect: the VM cannot migrate again
    eventually: vmims().size() == 0
    of: cancelled
    within: 1m
  - name: one-launcher-remains
    title: A cancelled migration does not leave exactly one launcher
    effect: either the VM is down, or an extra pod holds the resources of a whole VM
    eventually: pods().filter(p, p.status.phase == "Running").size() == 1
    of: cancelled
    within: 1m
    lasting: true
  - name: keeps-running
    title: A VM stops during a migration
    effect: the guest loses its memory and its connections
    eventually: vmi("default/vm").status.phase == "Running"
    of: created
    within: 1m
    lasting: true
