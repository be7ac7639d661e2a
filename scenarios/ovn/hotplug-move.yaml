apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata:
  name: hotplug-move
description: |
  A VM with a hot-plugged volume is migrated (kubeovn/kube-ovn#7416). The migration stays
  in Pending until its target pod runs, and that pod waits for its port. A handler that
  sets the port up only in Scheduling therefore never does so.
given:
  fixtures: [ovn/vm-on-node-a, ovn/shared-claim]
  fakes: [scheduler, kubelet, ovn, virt-controller, virt-handler]
  settings: {kubevirt.flavour: stock}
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
  - name: migrate
    at: 15s
    apply:
      apiVersion: kubevirt.io/v1
      kind: VirtualMachineInstanceMigration
      metadata: {name: migration, namespace: default, uid: migration-1}
      spec: {vmiName: vm}
until: 90s
expect:
  # Faults can stop the migration inside KubeVirt, so a search checks only the port.
  - name: volume-is-ready
    skipInSearch: true
    eventually: vmi("default/vm").status.volumeStatus.exists(v, v.name == "extra" && v.phase == "Ready")
    within: 14s
    of: plug
  - name: set-up
    eventually: port("vm.default").options == {"requested-chassis":"node-a,node-b", "activation-strategy":"rarp"}
    within: 1s
    ofWhen: pods().exists(p, p.spec.?nodeName.orValue("") == "node-b")
  - name: succeeds
    skipInSearch: true
    eventually: vmim("default/migration").status.phase == "Succeeded" && vmi("default/vm").status.nodeName == "node-b"
    within: 60s
    of: migrate
  - name: stays-pending
    skipInSearch: true
    variants: [none, scheduling-retry, target-pod-retry, both]
    eventually: vmim("default/migration").status.phase == "Pending"
    lasting: true
    within: 1s
    of: migrate
verdicts:
  green: [wake]
  red:
    none: [set-up, succeeds]
    scheduling-retry: [set-up, succeeds]
    target-pod-retry: [set-up, succeeds]
    both: [set-up, succeeds]
