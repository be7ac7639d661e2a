apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata:
  name: ended-migrations-in-an-old-cache
description: |
  Two migrations of a VM have failed, but Kube-OVN's stale cache shows both as
  unfinished for a minute. They must not keep enqueuing each other, and their options
  must be removed from the port.
given:
  fixtures: [ovn/vm-on-node-a, ovn/pending-migration, ovn/target-pod-on-node-b]
  objects:
    - apiVersion: kubevirt.io/v1
      kind: VirtualMachineInstanceMigration
      metadata: {name: second, namespace: default, uid: migration-2, labels: {kubevirt.io/vmi-name: vm}}
      spec: {vmiName: vm}
      status:
        phase: Pending
        migrationState: {sourcePod: virt-launcher-vm-source}
    - apiVersion: v1
      kind: Pod
      metadata:
        name: virt-launcher-vm-second
        namespace: default
        uid: pod-second
        labels: {kubevirt.io: virt-launcher, kubevirt.io/created-by: vmi-1, kubevirt.io/migrationJobUID: migration-2, vm.kubevirt.io/name: vm}
      spec:
        nodeName: node-b
        containers: [{name: compute, image: virt-launcher}]
controllers:
  - {name: kube-ovn-controller, type: kube-ovn}
informerDelays:
  - process: kube-ovn-controller
    kind: VirtualMachineInstanceMigration
    hold: {from: 2s, until: heard}
timeline:
  - at: 1s
    patch: &scheduling
      kind: VirtualMachineInstanceMigration
      name: default/migration
      subresource: status
      merge: {status: {phase: Scheduling}}
  - at: 1s
    patch: {<<: *scheduling, name: default/second}
  - at: 3s
    patch: &failed
      kind: VirtualMachineInstanceMigration
      name: default/migration
      subresource: status
      merge: {status: {phase: Failed}}
  - at: 3s
    patch: {<<: *failed, name: default/second}
  - at: 4s
    patch:
      kind: Pod
      name: default/virt-launcher-vm-target
      subresource: status
      merge: {status: {phase: Failed}}
  - name: heard
    at: 64s
    mark: true
until: 120s
expect:
  - name: is-set-up
    eventually: port("vm.default").options == {"requested-chassis":"node-a,node-b", "activation-strategy":"rarp"}
    within: 2s

  # One attempt for the pod, one when each migration finishes, and one because the
  # end of the first enqueues the second.
  - name: few-reads
    rate:
      process: kube-ovn-controller
      verb: get
      kind: VirtualMachineInstance
      atMost: 4
      per: 1s

  - name: port-is-left-to-the-machine
    eventually: port("vm.default").options == {"requested-chassis":"node-a"}
    within: 1s
    of: heard
verdicts:
  green: [wake]
  red:
    none: [port-is-left-to-the-machine]
    scheduling-retry: [port-is-left-to-the-machine]
    target-pod-retry: [port-is-left-to-the-machine]
    both: [port-is-left-to-the-machine]
