package apiserver

import (
	"iter"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/builtin"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/jsonmap"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// propagationFinalizers returns the finalizers that a deletion adds. The garbage collector removes
// them when it has handled the dependents.
func propagationFinalizers(o *Object, opts metav1.DeleteOptions) []any {
	held, _ := o.Meta()["finalizers"].([]any)
	name := ""
	switch p := opts.PropagationPolicy; {
	case p == nil && opts.OrphanDependents == nil: //nolint:staticcheck // the server still takes it
		if o.Resource().Rules.Orphans() && !slices.Contains(held, any(metav1.FinalizerDeleteDependents)) {
			name = metav1.FinalizerOrphanDependents
		}
	case p != nil && *p == metav1.DeletePropagationForeground:
		name = metav1.FinalizerDeleteDependents
	case p != nil && *p == metav1.DeletePropagationOrphan, opts.OrphanDependents != nil && *opts.OrphanDependents: //nolint:staticcheck // the server still takes it
		name = metav1.FinalizerOrphanDependents
	}
	if name == "" || slices.Contains(held, any(name)) {
		return nil
	}
	return []any{name}
}

// changePropagation lets a deletion with an explicit policy replace the finalizer of an earlier policy. Without
// a garbage collector, a background deletion is how tests get rid of a Job that waits for one. The function
// returns the object, and those of the finalizers waits that the deletion has yet to add.
func (s *Server) changePropagation(o *Object, opts metav1.DeleteOptions, waits []any) (*Object, []any) {
	if o.Resource().RefKind == "Event" { // Events take no part in garbage collection
		return o, nil
	}
	grace, _ := jsonmap.Integer(o.Meta(), "deletionGracePeriodSeconds")
	shortensGrace := opts.GracePeriodSeconds != nil && *opts.GracePeriodSeconds < grace
	if opts.PropagationPolicy == nil || len(opts.DryRun) > 0 || o.Resource().GroupKind == builtin.NamespaceKind || grace > 0 && !shortensGrace {
		return o, waits
	}
	held, _ := o.Meta()["finalizers"].([]any)
	kept := slices.DeleteFunc(slices.Clone(held), func(name any) bool {
		return name == metav1.FinalizerOrphanDependents && *opts.PropagationPolicy != metav1.DeletePropagationOrphan ||
			name == metav1.FinalizerDeleteDependents && *opts.PropagationPolicy != metav1.DeletePropagationForeground
	})
	if o.Meta()["deletionTimestamp"] != nil {
		kept, waits = append(kept, waits...), nil
	}
	if jsonmap.Equal(kept, held) {
		return o, waits
	}
	meta := jsonmap.With(o.Meta(), "finalizers", kept)
	if len(kept) == 0 {
		delete(meta, "finalizers")
	}
	return s.write(o.Resource(), o, jsonmap.With(o.Content(), "metadata", meta)), waits
}

// All yields the objects of all kinds. It omits the bootstrap objects of kinds that have not been
// accessed yet; those have no owners.
func (s *Server) All() iter.Seq[*Object] {
	return func(yield func(*Object) bool) {
		for _, r := range s.catalog.Resources {
			for _, o := range s.stores[r.Index].Objects {
				if !r.Internal && !r.Unserved && !yield(o) {
					return
				}
			}
		}
	}
}

// Resolve returns the object that an owner reference in the given namespace points to. It reports
// false if the kind is not served, or is namespaced while namespace is empty.
func (s *Server) Resolve(kind schema.GroupVersionKind, namespace, name string) (engine.Ref, bool) {
	res := s.catalog.ByType[kind]
	if res == nil {
		res = s.servedAs(kind).Res
	}
	switch {
	case res == nil || res.Unserved:
		return engine.Ref{}, false
	case !res.Namespaced:
		return engine.Ref{Kind: res.RefKind, Name: name}, true
	}
	return engine.Ref{Kind: res.RefKind, Namespace: namespace, Name: name}, namespace != ""
}
