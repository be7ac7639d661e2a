apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: vm-leaves-its-pool}
description: A VM of a pool gets a label that the pool does not select. The pool must release the VM.
given:
  fakes: [scheduler, kubelet, virt-handler]
controllers: [{name: operator, type: tree}]
timeline:
  - name: created
    at: 0s
    apply:
      apiVersion: pool.kubevirt.io/v1alpha1 # older releases have no other version
      kind: VirtualMachinePool
      metadata: {namespace: default, name: web}
      spec:
        replicas: 1
        selector: {matchLabels: {app: web}}
        virtualMachineTemplate:
          metadata: {labels: {app: web}}
          spec: {runStrategy: Halted, template: {spec: {domain: {devices: {}, resources: {requests: {memory: 1Gi}}}}}}
  - {name: relabelled, at: 15s, patch: {kind: VirtualMachine.kubevirt.io, name: default/web-0, merge: {metadata: {labels: {app: debug}}}}}
until: 90s
expect:
  - {name: owned, eventually: 'vm("default/web-0").metadata.ownerReferences.size() == 1', of: created, within: 10s}
  - {name: released, eventually: 'vm("default/web-0").metadata.?ownerReferences.orValue([]).size() == 0', of: relabelled, within: 1m}
