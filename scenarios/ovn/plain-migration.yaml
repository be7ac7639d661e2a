apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: plain-migration}
description: A running VM is migrated. `explore --vary` generates its other histories and needs no check.
given:
  fixtures: [ovn/vm-on-node-a]
  fakes: [scheduler, kubelet, ovn, virt-controller, virt-handler]
controllers:
  - {name: kube-ovn-controller, type: kube-ovn}
timeline:
  - at: 1s
    apply:
      apiVersion: kubevirt.io/v1
      kind: VirtualMachineInstanceMigration
      metadata: {name: migration, namespace: default}
      spec: {vmiName: vm}
until: 2m
