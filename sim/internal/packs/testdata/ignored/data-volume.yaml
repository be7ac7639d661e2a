apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: data-volume}
description: A VM with a cloned, hot-plugged DataVolume is migrated. The migration must succeed.
given:
  fixtures: [ovn/two-nodes]
  fakes: [scheduler, kubelet, ovn, virt-controller, virt-handler, cdi]
  settings: {kubevirt.flavour: stock}
controllers: [{name: operator, type: kube-ovn}]
timeline:
  - at: 20s
    apply:
      apiVersion: kubevirt.io/v1
      kind: VirtualMachine
      metadata: {namespace: default, name: vm}
      spec:
        runStrategy: Always
        dataVolumeTemplates: [{metadata: {name: extra}, spec: {source: {pvc: {namespace: default, name: golden}}, storage: {resources: {requests: {storage: 1Gi}}}}}]
        template:
          spec:
            domain: {devices: {disks: [{name: extra, disk: {bus: scsi}}]}, resources: {requests: {memory: 1Gi}}}
            volumes: [{name: extra, dataVolume: {name: extra, hotpluggable: true}}]
  - {name: first, at: 40s, apply: {apiVersion: kubevirt.io/v1, kind: VirtualMachineInstanceMigration, metadata: {namespace: default, name: first}, spec: {vmiName: vm}}}
  - {name: second, at: 90s, apply: {apiVersion: kubevirt.io/v1, kind: VirtualMachineInstanceMigration, metadata: {namespace: default, name: second}, spec: {vmiName: vm}}}
until: 3m
expect:
  - {name: succeeds, eventually: 'vmim("default/second").status.phase == "Succeeded"', of: second, within: 1m}
