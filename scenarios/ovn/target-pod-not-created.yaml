apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata:
  name: target-pod-not-created
  labels: [tour, featured]
description: |
  Kube-OVN sees a live migration ten seconds before its target pod. The pod is already
  bound when it appears, and the migration gets no further events. A handler that
  returned without an error never runs again.
given:
  fixtures: [ovn/vm-on-node-a, ovn/pending-migration]
controllers:
  - {name: kube-ovn-controller, type: kube-ovn}
timeline:
  - name: scheduling
    at: 1s
    patch:
      kind: VirtualMachineInstanceMigration
      name: default/migration
      subresource: status
      merge: {status: {phase: Scheduling}}
  - name: target-pod-created
    once: scheduling
    after: 10s
    apply:
      apiVersion: v1
      kind: Pod
      metadata:
        name: virt-launcher-vm-target
        namespace: default
        uid: pod-target
        labels:
          kubevirt.io: virt-launcher
          kubevirt.io/created-by: vmi-1
          kubevirt.io/migrationJobUID: migration-1
          vm.kubevirt.io/name: vm
        annotations: {kubevirt.io/migrationJobName: migration}
      spec:
        nodeName: node-b
        restartPolicy: Never
        containers: [{name: compute, image: virt-launcher}]
until: 60s
expect:
  - name: set-up
    eventually: &set-up port("vm.default").options == {"requested-chassis":"node-a,node-b", "activation-strategy":"rarp"}
    within: 10s
    of: target-pod-created
  - name: set-up-at-once
    variants: [wake]
    eventually: *set-up
    within: 100ms
    of: target-pod-created
verdicts:
  green: [target-pod-retry, both, wake]
  red:
    none: [set-up]
    scheduling-retry: [set-up]
