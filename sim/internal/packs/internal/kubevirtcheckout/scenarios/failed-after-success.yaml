apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: failed-after-success}
description: A VM migrates once. Its second migration loses the target pod before the hand-over, and fails.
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
  - {at: 15s, apply: {apiVersion: kubevirt.io/v1, kind: VirtualMachineInstanceMigration, metadata: {namespace: default, name: first}, spec: {vmiName: vm}}}
  - {at: 45s, apply: {apiVersion: kubevirt.io/v1, kind: VirtualMachineInstanceMigration, metadata: {namespace: default, name: second, uid: second}, spec: {vmiName: vm}}}
  - {name: lost, at: 46s, delete: {kind: Pod, selector: kubevirt.io/migrationJobUID=second}}
until: 10m
expect:
  - {name: first-succeeds, eventually: 'vmim("default/first").status.phase == "Succeeded"', within: 45s}
  - {name: second-fails, eventually: 'vmim("default/second").status.phase == "Failed"', of: lost, within: 10s}
  - {name: lets-go, maxRejections: 10}
