// Package contrast finds where the failing run of a scenario parts from a run that passes with other code, such as another
// variant or patch set. Package cause does the same for runs that differ in their faults.
//
// Suppose that a user corrects a VM's node selector, and that only the fixed controller deletes the VM's pod:
//
//  1. Each write of a controller is split into effects: an object is created or deleted, or a field gets a value.
//  2. The first effect that only one run has when the check fails, and that matters to the check, is where the runs part.
//     Here that is the deletion of the pod. Objects come first that the check reads, or that owner references link to
//     those. Bookkeeping in annotations, and the status of an object that the check reads, matter only if the write
//     changes a value that the check reads.
//  3. The work queue of the run with that effect leads back to the reconcile, and to the watch event that has caused it.
//  4. The work queue of the failing run shows what has become of the same event: it has woken the controller, or it has
//     enqueued nothing.
//
// The result states only what the two traces show. Runs that make the same writes in another order have no result.
package contrast
