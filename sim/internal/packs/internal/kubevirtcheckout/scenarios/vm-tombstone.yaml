apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: vm-tombstone}
description: A VM is deleted, and virt-controller learns of that from a new list.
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
  - {name: deleted, at: 15s, delete: {kind: VirtualMachine.kubevirt.io, name: default/vm}}
schedule:
  - {point: "operator: deliver VirtualMachine default/vm DELETED #1", break: gone}
until: 90s
expect:
  - {name: nothing-left, eventually: 'vms().size() + vmis().size() + pods().size() == 0', of: deleted, within: 1m}
