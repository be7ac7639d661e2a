apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: migration-fails, labels: [fixes]}
description: A migration loses its target pod. The VM must not keep the condition Migrating.
given:
  fixtures: [deckhouse/machine]
  fakes: [scheduler, kubelet, virt-controller, virt-handler, pod-gc]
controllers:
  - {name: operator, type: tree}
timeline:
  - at: 10s
    apply:
      apiVersion: virtualization.deckhouse.io/v1alpha2
      kind: VirtualMachineOperation
      metadata: {name: move, namespace: default}
      spec: {type: Evict, virtualMachineName: vm}
  - when: dvm("default/vm").status.conditions.exists(c, c.type == "Migrating" && c.status == "True")
    failPod: {selector: "kubevirt.io=virt-launcher,kubevirt.io/migrationJobUID"}
until: 40s
expect:
  - name: operation-fails
    stays: object("VirtualMachineOperation", "default/move").status.phase == "Failed" && dvm("default/vm").status.migrationState.result == "Failed"
  - name: not-migrating
    notAtEnd: dvm("default/vm").status.conditions.exists(c, c.type == "Migrating")
