// Package migration models the part of Kube-OVN that prepares the network for the live migration of a VM. It was written for
// this project and contains no Kube-OVN code. It reproduces what determines the outcome of a race: which reads go to the API
// server and which to a cache, which events enqueue which keys, the queues and their back-off, and every early return (kube-
// kube-ovn.md). The rest of Kube-OVN is omitted.
//
// There are two queues, each with one worker:
//
//   - AddOrUpdateVMIMigration holds migrations. Its handler sets the migration options on the VM's
//     ports and resets them when the migration ends.
//   - DeletePod holds VMs whose launcher pods were deleted. Its handler removes the options from
//     the VM's ports.
//
// An error requeues the key with back-off. Otherwise the key is forgotten, even if the handler did
// nothing. Every early return logs what the handler read and which condition was false.
//
// # Variants
//
// The variants are v1.15.10 with and without patches, and this project's own design, "wake"
// (kube-ovn.md#variants). Variant wake is level-triggered:
//
//   - A pod event enqueues the migration that the pod was created for and resets its back-off.
//   - In every phase from Scheduling on, the handler compares the ports' options with the desired
//     ones and writes the difference. For a VM with a hot-plugged volume it starts in Pending,
//     because that phase then lasts until the target pod has its network.
//   - Options are removed only from ports that no unfinished migration needs. The pod queue's
//     handler then enqueues the VM's unfinished migrations. The migration handler does not, because
//     two migrations could enqueue each other forever.
//   - The two workers share a lock, so neither makes a decision about ports that the other is
//     changing.
//   - Until the VMI names the target, the handler chooses among several target pods by preferring
//     one with a node, then the oldest.
//
// Variant wake has two limits. It does not watch VMIs, so it does not notice immediately when the
// VM's own node becomes known, and it misses a first volume that is hot-plugged between the binding
// of the target pod and the phase Scheduling.
// And it cannot recall a write: if the reset after a failed migration is slow, and
// the next migration to the same node has begun meanwhile, the port lacks its options until the
// handler has run again.
//
// The package imports no other package of this module.
package migration
