apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: node-drained}
description: A VM's node is drained. The denied eviction marks the VMI, which then migrates.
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
      spec: {runStrategy: Always, template: {spec: {evictionStrategy: LiveMigrate, domain: {devices: {}, resources: {requests: {memory: 1Gi}}}}}}
  - {name: drained, at: 15s, drain: node-a}
until: 3m
expect:
  - {name: leaves, eventually: 'vmi("default/vm").status.nodeName == "node-b"', of: drained, within: 1m, lasting: true}
  - {name: one-migration, never: 'vmims().size() > 1'}
  - {name: keeps-running, eventually: 'vmi("default/vm").status.phase == "Running"', of: created, within: 1m, lasting: true}
