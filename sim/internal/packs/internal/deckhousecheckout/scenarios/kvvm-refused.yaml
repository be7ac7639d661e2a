apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: kvvm-refused}
description: A quota refuses the KVVM for a minute. The controller must back off.
given:
  fixtures: [deckhouse/cluster]
  objects:
    - apiVersion: v1
      kind: ResourceQuota
      metadata: {name: no-kvvms, namespace: default}
      spec: {hard: &none {count/virtualmachines.kubevirt.io: "0"}}
      status: {hard: *none, used: *none}
  fakes: [scheduler, kubelet, virt-controller, virt-handler, pod-gc]
controllers:
  - {name: operator, type: tree}
timeline:
  - name: created
    at: 1s
    apply:
      apiVersion: virtualization.deckhouse.io/v1alpha2
      kind: VirtualMachine
      metadata: {name: vm, namespace: default, uid: vm-1}
      spec:
        runPolicy: AlwaysOn
        virtualMachineClassName: generic
        cpu: {cores: 1}
        memory: {size: 1Gi}
        blockDeviceRefs: [{kind: VirtualDisk, name: vm}]
  - name: allowed
    at: 61s
    delete: {kind: ResourceQuota, name: default/no-kvvms}
until: 420s
expect:
  # Delays that double from 5 ms allow 14 attempts in a minute. Each event of the VM's start adds one.
  - name: backs-off
    rate: {process: operator, verb: create, kind: VirtualMachine.kubevirt.io, atMost: 30, per: 60s}
  - name: waits
    never: vm("default/vm") != null && object("ResourceQuota", "default/no-kvvms") != null
  - name: settles
    quiet: {process: operator, from: 400s}
