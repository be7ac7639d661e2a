package garbage

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// An owner is one of an object's ownerReferences.
type owner map[string]any

const blocks = "blockOwnerDeletion"

func (o owner) uid() string { return fakekit.String(o, "uid") }

func uidOf(r engine.Revision) string { return fakekit.String(r.Content(), "metadata", "uid") }

func references(r engine.Revision) any {
	return fakekit.Field(r.Content(), "metadata", "ownerReferences")
}

func ownersOf(r engine.Revision) (all []owner) {
	if r == nil {
		return nil
	}
	for _, o := range fakekit.Items(r.Content(), "metadata", "ownerReferences") {
		all = append(all, o)
	}
	return all
}

// These finalizers make a deletion wait for the collector.
const orphan, foreground = metav1.FinalizerOrphanDependents, metav1.FinalizerDeleteDependents

// finalizer returns the object's orphan or foreground finalizer, or "".
func finalizer(r engine.Revision) string {
	meta := fakekit.Meta{Revision: r}
	for _, name := range []string{orphan, foreground} {
		if meta.HasFinalizer(name) {
			return name
		}
	}
	return ""
}

func deleting(r engine.Revision) bool {
	return fakekit.Field(r.Content(), "metadata", "deletionTimestamp") != nil
}

// pendingFinalizer returns the orphan or foreground finalizer of a terminating object, or "".
func pendingFinalizer(r engine.Revision) string {
	if !deleting(r) {
		return ""
	}
	return finalizer(r)
}

// resolve returns the Ref of an owner, which is in the dependent's namespace or cluster-scoped.
func (c *Collector) resolve(o owner, dependent engine.Ref) (engine.Ref, bool) {
	kind := schema.FromAPIVersionAndKind(fakekit.String(o, "apiVersion"), fakekit.String(o, "kind"))
	return c.server.Resolve(kind, dependent.Namespace, fakekit.String(o, "name"))
}

// ownerStates holds the UIDs of an object's owners, grouped by the owners' state.
type ownerStates struct {
	live, gone         []string
	waiting, orphaning []string // being deleted with Foreground and with Orphan propagation
	// unknown is set if some owner reference cannot be resolved.
	unknown bool
}

func (c *Collector) classifyOwners(dependent engine.Revision) (s ownerStates) {
	for _, o := range ownersOf(dependent) {
		if waits := c.waiting[o.uid()]; waits != nil && pendingFinalizer(waits) == orphan {
			s.orphaning = append(s.orphaning, o.uid())
			continue
		}
		ref, ok := c.resolve(o, dependent.Ref())
		if !ok && !c.gone[o.uid()] {
			s.unknown = true
			continue
		}
		among := &s.live
		switch found, err := c.API.Get(ref); {
		case err != nil || found.UID() != o.uid():
			among = &s.gone
		case pendingFinalizer(found) == foreground:
			among = &s.waiting
		}
		*among = append(*among, o.uid())
	}
	return s
}
