package kubevirtcheckout

import "github.com/vmreplay/vmreplay/sim/internal/operator"

// failing holds the checks that a bug fails, by scenario.
type failing = map[string][]string

// The lines are those of d923fdb815, below pkg/virt-controller/watch.
var knownBugs = operator.KnownBugs{AsOf: "6676edd14f (2 January 2027)", Bugs: []operator.ProductBug{{
	Effect: "If a VM has migrated before, and a migration fails before virt-handler takes it over, the controller retries a rejected patch for ever. Finished migrations then pile up.",
	Cause:  "`migration/migration.go:1914` patches the earlier migration's state.",
	Fails:  failing{"failed-after-success": {"lets-go"}, "failures-pile-up": {"five-are-kept"}},
}, {
	Effect: "The controller panics if a relist shows that a migration was deleted.",
	Cause:  "`migration/migration.go:2002` does not expect a tombstone.",
	Fails:  failing{"migration-tombstone": {"no-panic"}},
}, {
	Effect: "The controller panics if a relist shows that a VM was deleted.",
	Cause:  "`vm/vm.go:2306` does not expect a tombstone.",
	Fails:  failing{"vm-tombstone": {"no-panic"}},
}, {
	Effect: "The controller panics if a relist shows that a node was deleted.",
	Cause:  "`node/node.go:100` and `drain/evacuation/evacuation.go:126` do not expect a tombstone.",
	Fails:  failing{"node-tombstone": {"no-panic"}},
}, {
	Effect: "If a VM is deleted during a migration, and the watch of migrations stalls until the VMI is gone, the migration stays for ever.",
	Cause:  "`migration/migration.go:409` returns without removing the finalizer.",
	Fails:  failing{"migration-outlives-vmi": {"migration-goes"}},
}, {
	Effect: "If a migration is cancelled before its target pod has a node, and the deletion of that pod fails once, the pod stays.",
	Cause:  "`migration/migration.go:575` ends the migration all the same.",
	Fails:  failing{"target-pod-outlives-cancel": {"target-pod-goes"}},
}, {
	Effect: "A VM that no longer matches the selector of its pool is never released.",
	Cause:  "`ReleaseVirtualMachine` in `pkg/controller` writes the finalizers into its patch without quotes.",
	Fails:  failing{"vm-leaves-its-pool": {"released"}},
}}}
