package inject

import (
	"net/http"
	"slices"
)

const foregroundFinalizer = "foregroundDeletion"

var protectionFinalizers = []string{"kubernetes.io/pvc-protection", "kubernetes.io/pv-protection"}

// collect stands in for one pass of the garbage collector and of the protection of volumes, among the known objects. It does
// not check whether a volume is in use. The next pass repeats a request that has failed.
func (l *ledger) collect() {
	objects := l.all()
	isGivenUp := map[string]bool{}
	hasDependents := map[string]bool{}
	for _, o := range objects {
		isGivenUp[o.uid()] = o.isGone || o.isTerminating() && slices.Contains(o.last.Metadata.Finalizers, foregroundFinalizer)
		for _, r := range o.last.Metadata.OwnerReferences {
			hasDependents[r.UID] = hasDependents[r.UID] || !o.isGone
		}
	}
	for _, o := range objects {
		owners := o.last.Metadata.OwnerReferences
		hasOwner := slices.ContainsFunc(owners, func(r owner) bool { return !isGivenUp[r.UID] })
		switch {
		case o.isTerminating():
			l.release(o, hasDependents[o.uid()])
		case o.exists() && len(owners) > 0 && !hasOwner:
			_ = l.write(o, http.MethodDelete, "", map[string]any{
				"propagationPolicy": "Background", "gracePeriodSeconds": 0,
				"preconditions": map[string]any{"resourceVersion": o.last.Metadata.ResourceVersion}, // a namesake may just have adopted the object
			})
		}
	}
}

// release removes the finalizers that Kubernetes would remove from a terminating object.
func (l *ledger) release(o object, hasDependents bool) {
	m := o.last.Metadata
	kept := slices.DeleteFunc(slices.Clone(m.Finalizers), func(name string) bool {
		return slices.Contains(protectionFinalizers, name) || name == foregroundFinalizer && !hasDependents
	})
	if len(kept) < len(m.Finalizers) {
		patch := map[string]any{"metadata": map[string]any{"resourceVersion": m.ResourceVersion, "finalizers": kept}}
		_ = l.write(o, http.MethodPatch, "", patch)
	}
}
