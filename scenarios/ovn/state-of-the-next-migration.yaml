apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata:
  name: state-of-the-next-migration
description: |
  Kube-OVN sees a migration finish only after the VM's next migration was handed
  over. By then the VMI has the state of the second, so the first is skipped. The
  second is past Scheduling, so the port keeps the options of the finished
  migration.
given:
  fixtures: [ovn/moved-to-node-b]
  objects:
    - apiVersion: kubevirt.io/v1
      kind: VirtualMachineInstanceMigration
      metadata: {name: first, namespace: default, uid: migration-1, labels: {kubevirt.io/vmi-name: vm}}
      spec: {vmiName: vm}
      status:
        phase: Running
        migrationState: {sourcePod: virt-launcher-vm-first}
    - apiVersion: kubevirt.io/v1
      kind: VirtualMachineInstanceMigration
      metadata: {name: second, namespace: default, uid: migration-2, labels: {kubevirt.io/vmi-name: vm}}
      spec: {vmiName: vm}
      status:
        phase: Running
        migrationState: {sourcePod: virt-launcher-vm-moved}
    - apiVersion: v1
      kind: Pod
      metadata:
        name: virt-launcher-vm-back
        namespace: default
        uid: pod-back
        labels: {kubevirt.io: virt-launcher, kubevirt.io/created-by: vmi-1, kubevirt.io/migrationJobUID: migration-2, vm.kubevirt.io/name: vm}
      spec:
        nodeName: node-a
        containers: [{name: compute, image: virt-launcher}]
controllers:
  - {name: kube-ovn-controller, type: kube-ovn}
informerDelays:
  - process: kube-ovn-controller
    kind: VirtualMachineInstanceMigration
    hold: {from: 500ms, until: heard}
timeline:
  - at: 100ms
    patch:
      kind: LogicalSwitchPort
      name: vm.default
      merge: {options: {requested-chassis: "node-a,node-b", activation-strategy: rarp}}
  - at: 1s
    patch:
      kind: VirtualMachineInstanceMigration
      name: default/first
      subresource: status
      merge: {status: {phase: Succeeded}}
  - name: handed-over
    at: 2s
    patch:
      kind: VirtualMachineInstance
      name: default/vm
      merge:
        status:
          migrationState: {migrationUid: migration-2, sourceNode: node-b, targetNode: node-a, sourcePod: virt-launcher-vm-moved, targetPod: virt-launcher-vm-back}
  - name: heard
    at: 3s
    mark: true
until: 60s
expect:
  - name: options-of-the-second
    eventually: port("vm.default").options == {"requested-chassis":"node-b,node-a", "activation-strategy":"rarp"}
    within: 1s
    of: heard
verdicts:
  green: [wake]
  red:
    none: [options-of-the-second]
    scheduling-retry: [options-of-the-second]
    target-pod-retry: [options-of-the-second]
    both: [options-of-the-second]
