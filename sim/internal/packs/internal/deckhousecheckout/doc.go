// Package deckhousecheckout lets vmreplay run the whole controller of Deckhouse Virtualization from a checkout, with
// nothing written. It contains no Deckhouse code.
//
// # What the pack adds
//
//   - A cluster with the fakes of KubeVirt, an empty KubeVirt configuration, two nodes, a StorageClass, the class
//     generic and a blank VirtualDisk. The kind VolumeSnapshot exists, but nothing acts on it.
//   - A sample VM, for which the controller's webhooks run too. --kind tests other kinds with the repository's samples,
//     and leaves out the scenarios.
//   - The model's scenarios. They start 10 s later, when the disk is ready, and run without webhooks. Their checks
//     ignore attachment pods. try and diff search node-selector-edited-after and class-node-selector-edited-after.
//   - try and diff also search run-policy-changed and vm-migrated, which need the whole controller. kvvm-refused checks
//     the back-off.
//
// The pack reads the checkout's files and not its commit, so it also fits a fork or a backport:
//
//   - With the package pkg/apis/storage/v1alpha1, the controller gets a StorageProfile of
//     storage.virtualization.deckhouse.io, the kind VolumeSnapshotClass, and no CDI. Without that package, it gets a
//     StorageProfile of cdi.kubevirt.io, and the kind DataVolume.
//   - If the chart sets DVCR_TOKEN_PRIVATE_KEY, the controller gets a generated ECDSA key, which is the same in every
//     run.
//   - KUBERNETES_VERSION and DISK_IMPORTER_IMAGE have the placeholders with which discovery renders the chart: v1.34.0
//     and pvcImporter.
//
// # What has run
//
// The commits after 7bfb0085e need a newer version of Deckhouse's fork of kubevirt.io/api than v1.6.2-v12n.0. Since
// 4b75367fe, that fork is on a private host. The measured builds therefore differed from Deckhouse's own:
//
//   - The substitute is v1.6.2-v12n.0 with the missing constants, types and fields added, as the controller's source
//     and CRDs use them. They concern USB and GPU devices, IDE disks, in-place resizing, and the limits and progress of
//     migrations. The values of the constants are guesses.
//   - Both revisions were built in a workspace of only the module "api" and the controller, with that substitute and the same
//     library versions, such as client-go v0.34.3.
//   - The Go files of cf3a9e6c4 were unchanged. At 7bfb0085e, one file of test mocks was emptied, because it needs
//     client-go v0.33.
//
// The fakes of KubeVirt ignore the network binding and the annotation with the core fraction that cf3a9e6c4 sets. A
// launcher then requests a tenth of the VM's cores, so the pack gives 248 cores instead of 64 to a VM that must fit no
// node. The binding lacks that change, so at cf3a9e6c4 it has other verdicts than the model in
// cores-corrected-on-stock-kubevirt, and also in class-does-not-exist.
//
// # Scenarios of fixes
//
// The scenarios with the label fixes guard the six newest fix commits up to 7bfb0085e that change pkg/controller/vm or
// its builder of KVVMs:
//
//   - label-added guards 1d43d09ac, and metadata-edited guards 697f05d50;
//   - guest-crashes-during-evacuation guards 59fb341bb, and migration-fails guards 53c0f7e40;
//   - condition-names guards 0c790af80, and secure-boot guards 11b46eee0.
//
// Each is green at 7bfb0085e and at cf3a9e6c4. With one fix reverted at 7bfb0085e, its scenario is red and the other
// five stay green. The revert of 697f05d50 also removes 1d43d09ac, which corrects its code.
package deckhousecheckout
