package garbage

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/cluster/standin"
	"github.com/vmreplay/vmreplay/sim/engine"
)

// An owner is one of an object's ownerReferences.
type owner map[string]any

const blocks = "blockOwnerDeletion"

func (o owner) uid() string { return standin.String(o, "uid") }

func uidOf(r engine.Revision) string { return standin.String(r.Content(), "metadata", "uid") }

func references(r engine.Revision) any {
	return standin.Field(r.Content(), "metadata", "ownerReferences")
}

func ownersOf(r engine.Revision) (all []owner) {
	if r == nil {
		return nil
	}
	for _, o := range standin.Items(r.Content(), "metadata", "ownerReferences") {
		all = append(all, o)
	}
	return all
}

// The finalizers by which a deletion waits for the collector.
const orphan, foreground = metav1.FinalizerOrphanDependents, metav1.FinalizerDeleteDependents

// finalizer is the one of these that an object has, or "".
func finalizer(r engine.Revision) string {
	meta := standin.Meta{Revision: r}
	for _, name := range []string{orphan, foreground} {
		if meta.HasFinalizer(name) {
			return name
		}
	}
	return ""
}

func deleting(r engine.Revision) bool {
	return standin.Field(r.Content(), "metadata", "deletionTimestamp") != nil
}

// awaits is the finalizer of an object that is being deleted.
func pendingFinalizer(r engine.Revision) string {
	if !deleting(r) {
		return ""
	}
	return finalizer(r)
}

// resolve says where an owner would be: beside its dependent, or in no namespace.
func (c *Collector) resolve(o owner, dependent engine.Ref) (engine.Ref, bool) {
	kind := schema.FromAPIVersionAndKind(standin.String(o, "apiVersion"), standin.String(o, "kind"))
	return c.server.Resolve(kind, dependent.Namespace, standin.String(o, "name"))
}

// A standing is what has become of the owners of an object, by their UIDs.
type ownerStates struct {
	live, gone         []string
	waiting, orphaning []string // deleted in the foreground, and without their dependents
	// unknown says that one cannot be looked for.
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
