apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata:
  name: hotplug-target-bound-late
description: |
  The target pod of a VM with a hot-plugged volume is bound 10 s late. The migration is
  still in Pending and has no further event, but the pod must get its network.
given:
  fixtures: [ovn/vm-on-node-a, ovn/shared-claim, ovn/pending-migration, ovn/target-pod-unbound]
  fakes: [kubelet, ovn]
controllers:
  - {name: kube-ovn-controller, type: kube-ovn}
timeline:
  - name: plug
    at: 1s
    patch:
      kind: VirtualMachineInstance
      name: default/vm
      merge:
        spec:
          domain: {devices: {disks: [{name: extra, disk: {bus: scsi}}]}}
          volumes: [{name: extra, persistentVolumeClaim: {claimName: extra, hotpluggable: true}}]
  - name: bound
    at: 10s
    bind: {pod: default/virt-launcher-vm-target, node: node-b}
until: 80s
expect:
  - name: target-runs
    eventually: pod("default/virt-launcher-vm-target").status.phase == "Running"
    within: 60s
    of: bound
verdicts:
  green: [wake]
  red:
    none: [target-runs]
    scheduling-retry: [target-runs]
    target-pod-retry: [target-runs]
    both: [target-runs]
