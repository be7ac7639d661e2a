apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: migration-outlives-vmi}
description: A VM is deleted during a migration, and virt-controller's watch of migrations stalls until the VMI is gone.
given:
  fakes: [scheduler, kubelet, virt-handler]
controllers: [{name: operator, type: tree}]
informerDelays: [{process: operator, kind: VirtualMachineInstanceMigration, hold: {from: deleted, until: 30s}}]
timeline:
  - name: created
    at: 0s
    apply:
      apiVersion: kubevirt.io/v1
      kind: VirtualMachine
      metadata: {namespace: default, name: vm}
      spec: {runStrategy: Always, template: {spec: {domain: {devices: {}, resources: {requests: {memory: 1Gi}}}}}}
  - {at: 15s, apply: {apiVersion: kubevirt.io/v1, kind: VirtualMachineInstanceMigration, metadata: {namespace: default, name: move}, spec: {vmiName: vm}}}
  - {name: deleted, at: 16s, delete: {kind: VirtualMachine.kubevirt.io, name: default/vm}}
until: 10m
expect:
  - {name: migration-goes, eventually: 'vmims().size() == 0', of: deleted, within: 9m}
