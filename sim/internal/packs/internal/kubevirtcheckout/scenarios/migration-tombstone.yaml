apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: migration-tombstone}
description: A finished migration is deleted, and virt-controller learns of that from a new list.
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
  - {at: 15s, apply: {apiVersion: kubevirt.io/v1, kind: VirtualMachineInstanceMigration, metadata: {namespace: default, name: move}, spec: {vmiName: vm}}}
  - {at: 45s, delete: {kind: VirtualMachineInstanceMigration, name: default/move}}
schedule:
  - {point: "operator: deliver VirtualMachineInstanceMigration default/move DELETED #1", break: gone}
until: 90s
expect:
  - {name: succeeds, eventually: 'vmim("default/move").status.phase == "Succeeded"', within: 45s}
