# The names that release 464d807 had for the contents of the built-in packs, in the form of Renames.
controllers: {kvvm: deckhouse, vmim: kube-ovn}
folders: {kvvm: deckhouse, vmim: ovn}
kinds:
  DeckhouseVirtualMachine: VirtualMachine.virtualization.deckhouse.io
  VirtualMachine: VirtualMachine # without a group, it meant KubeVirt's
# Its shortened CRDs and its model did not require these fields.
defaults:
  - {kind: VirtualMachine.virtualization.deckhouse.io, field: spec.blockDeviceRefs, value: [{kind: VirtualDisk, name: vm}]}
  - {kind: VirtualMachineClass, field: status.phase, value: Ready}
scenarios:
  kvvm/case-01-vm-node-selector.yaml: deckhouse/wrong-node-selector.yaml
  kvvm/case-02-vm-tolerations.yaml: deckhouse/wrong-tolerations.yaml
  kvvm/case-03-vm-affinity.yaml: deckhouse/wrong-affinity.yaml
  kvvm/case-04-vm-topology-spread.yaml: deckhouse/wrong-topology-spread.yaml
  kvvm/case-05-class-node-selector.yaml: deckhouse/wrong-class-node-selector.yaml
  kvvm/case-06-class-tolerations.yaml: deckhouse/wrong-class-tolerations.yaml
  kvvm/case-07-pod-delete-fails.yaml: deckhouse/pod-deletion-refused.yaml
  kvvm/case-08-pod-not-among-the-active.yaml: deckhouse/pod-not-listed-as-active.yaml
  kvvm/case-09-phase-still-starting.yaml: deckhouse/own-phase-still-starting.yaml
  kvvm/case-10-kvvm-still-starting.yaml: deckhouse/kubevirt-still-starting.yaml
  kvvm/r1-edited-while-starting.yaml: deckhouse/edited-while-starting.yaml
  kvvm/r2-phase-behind-the-kvvm.yaml: deckhouse/phase-behind-kubevirt.yaml
  kvvm/r3-pod-not-among-the-active.yaml: deckhouse/active-pods-behind.yaml
  kvvm/r4-crash-between-the-writes.yaml: deckhouse/crash-between-the-writes.yaml
  kvvm/r4-pod-delete-fails-once.yaml: deckhouse/pod-deletion-fails-once.yaml
  kvvm/r5-node-matches-the-old-rule.yaml: deckhouse/node-matches-the-old-rule.yaml
  kvvm/r6-start-trimmed.yaml: deckhouse/start-request-trimmed.yaml
  kvvm/r7-second-edit-during-the-restart.yaml: deckhouse/second-edit-during-the-restart.yaml
  kvvm/r8-manual.yaml: deckhouse/manual-machine-edited.yaml
  kvvm/r9-the-pod-was-replaced.yaml: deckhouse/pod-was-replaced.yaml
  vmim/k1-pod-informer-behind.yaml: ovn/pod-informer-behind.yaml
  vmim/k2-bound-after-scheduling.yaml: ovn/target-pod-bound-late.yaml
  vmim/k3-phase-leaves-scheduling.yaml: ovn/phase-leaves-scheduling.yaml
  vmim/k4-migration-state-missing.yaml: ovn/migration-state-missing.yaml
  vmim/k5-state-of-the-next-migration.yaml: ovn/state-of-the-next-migration.yaml
  vmim/k6-older-pod-deleted.yaml: ovn/older-pod-deleted.yaml
  vmim/k7-finished-migration-replayed-last.yaml: ovn/finished-migration-replayed-last.yaml
  vmim/k7-restart-heals.yaml: ovn/restart-heals.yaml
  vmim/k8-state-of-the-previous-migration.yaml: ovn/state-of-the-previous-migration.yaml
