// Package machine models the part of Deckhouse's VM controller that manages the placement and power state of VMs. It was
// written for this project and contains no Deckhouse code. It reproduces what determines the outcome of a race: which caches
// are read, which events enqueue a VM, the order of the handlers, the queue and its back-off, and the order of the writes
// (deckhouse.md). Disks, networks, migrations and everything else are omitted.
//
// VM means Deckhouse's VirtualMachine. KVVM and KVVMI mean KubeVirt's VirtualMachine and
// VirtualMachineInstance (deckhouse.md#terms).
//
// Each reconcile runs these handlers in order, and then writes the VM's status and finalizers:
//
//   - Deletion manages the VM's finalizer and deletes the KVVM along with the VM.
//   - Class sets the condition VirtualMachineClassReady.
//   - Pod keeps a finalizer on launcher pods until they have ended.
//   - SyncKvvm creates and updates the KVVM. This is where the variants differ.
//   - SyncPowerState starts, stops and restarts the VM according to its run policy.
//   - LifeCycle sets the phase. It runs last, so SyncKvvm sees the phase from an earlier reconcile.
//
// # Variants
//
// The variants are released, draft and rejected versions of the controller, and this project's own
// design, "level" (deckhouse.md#variants). The upstream variants are edge-triggered: their first
// write erases the difference that they react to, so any failure after it leaves the pod in place
// forever. Variant level instead compares the pod itself with what the VM and its class specify:
//
//   - It considers only pods that have no node and that the scheduler rejected. It ignores what
//     KubeVirt and the API server add to every pod.
//   - A pod is also outdated if any other change needs a restart, since a VM that never ran has
//     nothing to lose.
//   - It updates the KVVM and records there the UID of the KVVMI that it abandons. It then deletes
//     the pod at the resourceVersion it read, and asks KubeVirt to replace the KVVMI. It can crash
//     after any step and resume. A pod that was bound in the meantime is kept.
//   - Every error, including a conflict, is retried with back-off until the pod matches, is bound
//     or is being deleted. The back-off grows to at most 330 s.
//   - A KVVMI that failed before its pod had a node is replaced under every run policy except
//     AlwaysOff. The recorded UID distinguishes it from a KVVMI that the user stopped.
//   - While KubeVirt is about to create the KVVMI, changes that need a restart are deferred.
//   - When a VM is switched off, any pending start request is withdrawn.
//   - The restart of a KVVMI that has ended overwrites a lone start request, which a stale cache
//     may have caused. KubeVirt neither acts on that request nor removes it.
//
// Variant level has two limits. It cannot detect the removal of a default priority class or of one
// of KubeVirt's own labels, because every pod has those. It also does not restart a VM whose KVVMI
// was deleted by another client, because that is how users stop a VM under Manual and
// AlwaysOnUnlessStoppedManually.
//
// The package imports the v1alpha2 API types and no other package of this module.
package machine
