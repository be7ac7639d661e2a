apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: target-pod-outlives-cancel}
description: A migration whose target pod finds no node is cancelled, and the request to delete that pod fails once.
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
  - {at: 10s, cordon: node-b}
  - {at: 15s, apply: {apiVersion: kubevirt.io/v1, kind: VirtualMachineInstanceMigration, metadata: {namespace: default, name: move}, spec: {vmiName: vm}}}
  - {name: cancelled, at: 20s, delete: {kind: VirtualMachineInstanceMigration, name: default/move}}
schedule:
  - {point: "operator: delete Pod default/virt-launcher-vm-* #1", status: 500}
until: 10m
expect:
  - {name: target-pod-goes, eventually: 'pods().size() == 1', of: cancelled, within: 9m}
