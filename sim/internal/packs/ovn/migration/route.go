package migration

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/tools/cache"
	kubevirtv1 "kubevirt.io/api/core/v1"
)

// A route holds the source and target nodes of a migration, as far as they are known.
type route struct {
	source, target string
	// noSource and noTarget explain why a node is unknown. They are empty if it is known.
	noSource, noTarget string
}

// routeOf determines the nodes of a migration. The source comes from the VMI's migrationState if
// that belongs to this migration, and is otherwise the VMI's node. The target is the pod's node.
// vmi and pod may be nil.
func routeOf(m *kubevirtv1.VirtualMachineInstanceMigration, vmi *kubevirtv1.VirtualMachineInstance, pod *corev1.Pod) route {
	var r route
	if vmi != nil {
		r.source = vmi.Status.NodeName
		if state := vmi.Status.MigrationState; owns(m, state) && state.SourceNode != "" {
			r.source = state.SourceNode
		}
	}
	if pod != nil {
		r.target = pod.Spec.NodeName
	}
	if r.source == "" {
		r.noSource = noSource(m, vmi)
	}
	switch {
	case pod == nil:
		r.noTarget = noPod(m)
	case r.target == "":
		r.noTarget = reason("target node of %s is not known yet: pod %s has no spec.nodeName in the cache",
			nameOf(m), cache.MetaObjectToName(pod))
	}
	return r
}

// unknown describes which node is unknown and why. It returns "" if both are known.
func (r route) unknown() string {
	if r.noSource != "" && r.noTarget != "" {
		return r.noSource + "; " + r.noTarget
	}
	return r.noSource + r.noTarget
}

// sameNode reports whether source and target are the same node.
func (r route) sameNode() bool { return r.source == r.target }

// moves reports whether both nodes are known and differ.
func (r route) moves() bool { return r.source != "" && r.target != "" && !r.sameNode() }

// owns reports whether state belongs to migration m. A VMI holds only the state of its latest
// migration.
func owns(m *kubevirtv1.VirtualMachineInstanceMigration, state *kubevirtv1.VirtualMachineInstanceMigrationState) bool {
	return state != nil && state.MigrationUID == m.UID
}

// migrationPods returns the cached pods that were created for the migration, sorted by name. An
// informer's cache lists them in random order and upstream takes the first; sorting keeps the model
// deterministic.
func (c *Controller) migrationPods(m *kubevirtv1.VirtualMachineInstanceMigration) []*corev1.Pod {
	pods := indexed[*corev1.Pod](c.pods, byMigration, string(m.UID))
	slices.SortFunc(pods, func(a, b *corev1.Pod) int {
		return cmp.Or(cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name))
	})
	return pods
}

// indexed returns the informer's objects that have value in the given index, unsorted.
func indexed[T any](informer cache.SharedIndexInformer, index, value string) []T {
	if value == "" {
		return nil
	}
	objs, err := informer.GetIndexer().ByIndex(index, value)
	if err != nil {
		panic(fmt.Sprintf("migration: the informer was made without the index %q: %v", index, err))
	}
	typed := make([]T, 0, len(objs))
	for _, obj := range objs {
		if o, ok := obj.(T); ok {
			typed = append(typed, o)
		}
	}
	return typed
}

// reason formats why a handler returned early. Users see the text as the explanation of what
// happened to a key.
func reason(format string, args ...any) string { return fmt.Sprintf(format, args...) }

func noPod(m *kubevirtv1.VirtualMachineInstanceMigration) string {
	return reason("no pod with label %s=%s in the cache", kubevirtv1.MigrationJobLabel, m.UID)
}

func noPorts(vm string) string {
	return reason("no logical switch port has the external ID %s=%s", PodID, vm)
}

func noSource(m *kubevirtv1.VirtualMachineInstanceMigration, vmi *kubevirtv1.VirtualMachineInstance) string {
	var b strings.Builder
	fmt.Fprintf(&b, "source node of %s is not known yet: VMI %s ", nameOf(m), vmOfMigration(m))
	if vmi == nil {
		b.WriteString("does not exist")
		return b.String()
	}
	b.WriteString("has neither status.migrationState.sourceNode nor status.nodeName")
	if state := vmi.Status.MigrationState; state != nil && !owns(m, state) {
		fmt.Fprintf(&b, " (its status.migrationState is of migration %s)", state.MigrationUID)
	}
	return b.String()
}

// stateOfOther explains why the VMI's migrationState does not describe migration m.
func stateOfOther(m *kubevirtv1.VirtualMachineInstanceMigration, vmi *kubevirtv1.VirtualMachineInstance) string {
	if vmi.Status.MigrationState == nil {
		return reason("VMI %s has no status.migrationState", vmOfMigration(m))
	}
	return reason("status.migrationState of VMI %s is of migration %s, not of %s",
		vmOfMigration(m), vmi.Status.MigrationState.MigrationUID, m.UID)
}

func nameOf(m *kubevirtv1.VirtualMachineInstanceMigration) string {
	return cache.MetaObjectToName(m).String()
}
