apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata:
  name: second-target-pod
description: |
  A live migration has two target pods. virt-controller did not see the first for a long
  time and created another. The first is bound and waits for its network; later the
  second is bound to a third node. The first must keep its network until the VM is
  handed over to the second.
given:
  fixtures: [ovn/vm-on-node-a, ovn/pending-migration, ovn/target-pod-unbound]
  objects:
    - apiVersion: v1
      kind: Node
      metadata: {name: node-c, labels: {kubernetes.io/hostname: node-c, kubevirt.io/schedulable: "true"}}
controllers:
  - {name: kube-ovn-controller, type: kube-ovn}
timeline:
  - at: 1s
    apply:
      apiVersion: v1
      kind: Pod
      metadata:
        name: virt-launcher-vm-again
        namespace: default
        uid: pod-again
        labels: {kubevirt.io: virt-launcher, kubevirt.io/created-by: vmi-1, kubevirt.io/migrationJobUID: migration-1, vm.kubevirt.io/name: vm}
      spec:
        containers: [{name: compute, image: virt-launcher}]
  - at: 2s
    patch:
      kind: VirtualMachineInstanceMigration
      name: default/migration
      subresource: status
      merge: {status: {phase: Scheduling}}
  - name: first-bound
    at: 10s
    bind: {pod: default/virt-launcher-vm-target, node: node-b}
  - at: 20s
    bind: {pod: default/virt-launcher-vm-again, node: node-c}
  - at: 30s
    patch:
      kind: VirtualMachineInstance
      name: default/vm
      merge:
        status:
          migrationState: {migrationUid: migration-1, sourceNode: node-a, targetNode: node-c, sourcePod: virt-launcher-vm-source, targetPod: virt-launcher-vm-again}
  - name: handed-over
    at: 31s
    patch:
      kind: VirtualMachineInstanceMigration
      name: default/migration
      subresource: status
      merge: {status: {phase: PreparingTarget}}
until: 60s
expect:
  - name: is-set-up
    eventually: port("vm.default").options == {"requested-chassis":"node-a,node-b", "activation-strategy":"rarp"}
    within: 1s
    of: first-bound

  - name: options-stay
    stays: port("vm.default").options == {"requested-chassis":"node-a,node-b", "activation-strategy":"rarp"}
    for: 20s

  - name: follows-the-hand-over
    eventually: port("vm.default").options == {"requested-chassis":"node-a,node-c", "activation-strategy":"rarp"}
    within: 1s
    of: handed-over
# With retries, the handler may pick either pod on each attempt. In the real code it is random
# which checks then fail, but no sequence of choices passes them all.
verdicts:
  green: [wake]
  red:
    none: [is-set-up, options-stay, follows-the-hand-over]
    scheduling-retry: [is-set-up, follows-the-hand-over]
    target-pod-retry: [is-set-up, options-stay, follows-the-hand-over]
    both: [is-set-up, follows-the-hand-over]
