apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: failures-pile-up}
description: A VM migrates once. Six later migrations find no node, and time out after five seconds each.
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
  - {at: 40s, cordon: node-a}
  - {at: 45s, apply: {apiVersion: kubevirt.io/v1, kind: VirtualMachineInstanceMigration, metadata: {namespace: default, name: try-1, annotations: &short {kubevirt.io/migrationUnschedulablePodTimeoutSeconds: "5"}}, spec: {vmiName: vm}}}
  - {at: 60s, apply: {apiVersion: kubevirt.io/v1, kind: VirtualMachineInstanceMigration, metadata: {namespace: default, name: try-2, annotations: *short}, spec: {vmiName: vm}}}
  - {at: 75s, apply: {apiVersion: kubevirt.io/v1, kind: VirtualMachineInstanceMigration, metadata: {namespace: default, name: try-3, annotations: *short}, spec: {vmiName: vm}}}
  - {at: 90s, apply: {apiVersion: kubevirt.io/v1, kind: VirtualMachineInstanceMigration, metadata: {namespace: default, name: try-4, annotations: *short}, spec: {vmiName: vm}}}
  - {at: 105s, apply: {apiVersion: kubevirt.io/v1, kind: VirtualMachineInstanceMigration, metadata: {namespace: default, name: try-5, annotations: *short}, spec: {vmiName: vm}}}
  - {at: 120s, apply: {apiVersion: kubevirt.io/v1, kind: VirtualMachineInstanceMigration, metadata: {namespace: default, name: try-6, annotations: *short}, spec: {vmiName: vm}}}
until: 4m
expect:
  - {name: last-fails, eventually: 'vmim("default/try-6").status.phase == "Failed"', within: 3m}
  - {name: five-are-kept, notAtEnd: 'vmims().size() > 5'}
