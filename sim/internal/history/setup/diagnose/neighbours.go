package diagnose

import (
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/statusfakes"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
)

func kindOfRevision(r engine.Revision) schema.GroupVersionKind {
	return (&unstructured.Unstructured{Object: r.Content()}).GroupVersionKind()
}

// Unattended returns the custom kinds of which the operator created an object, while nobody ever changed the
// status of any. The controller of such a kind does not run. A Service of the type LoadBalancer counts too.
func Unattended(o *discover.Operator, s *discover.Sample, run *engine.Trace) (all []schema.GroupVersionKind) {
	processes, attended, exposed := Processes(o), map[schema.GroupVersionKind]bool{}, map[schema.GroupVersionKind]bool{}
	eachChange(run, func(process string, c *engine.Change) {
		if c.After == nil || isKind(s, c.Ref.Kind) {
			return
		}
		kind := kindOfRevision(c.After)
		exposed[kind] = exposed[kind] || slices.Contains(processes, process) && statusfakes.IsLoadBalancer(c.After.Content())
		if c.Before != nil {
			attended[kind] = attended[kind] || !jsonobj.Equal(c.Before.Content()["status"], c.After.Content()["status"])
		} else if slices.Contains(processes, process) && !slices.Contains(all, kind) {
			all = append(all, kind)
		}
	})
	return slices.DeleteFunc(all, func(kind schema.GroupVersionKind) bool {
		served, _ := o.KindCalled(kind.GroupKind().String())
		return attended[kind] || !served.Custom && !exposed[kind]
	})
}

// A Finalizer is a finalizer on the objects of a kind.
type Finalizer struct {
	Kind schema.GroupVersionKind
	Name string
}

// Finalizers returns the finalizers that the processes added in a run, and those of them that hold up a
// deletion at its end.
func Finalizers(processes []string, run *engine.Trace) (added, holding []Finalizer) {
	of := func(r engine.Revision) (all []Finalizer) {
		if r == nil {
			return nil
		}
		for _, name := range jsonobj.List(r.Content(), "metadata", "finalizers") {
			if text, ok := name.(string); ok {
				all = append(all, Finalizer{kindOfRevision(r), text})
			}
		}
		return all
	}
	last := map[engine.Ref]engine.Revision{}
	eachChange(run, func(process string, c *engine.Change) {
		if last[c.Ref] = c.After; !slices.Contains(processes, process) {
			return
		}
		for _, f := range of(c.After) {
			if !slices.Contains(added, f) && !slices.Contains(of(c.Before), f) {
				added = append(added, f)
			}
		}
	})
	held := map[Finalizer]bool{}
	for _, r := range last {
		for _, f := range of(r) {
			held[f] = held[f] || jsonobj.MetaOf(r).Deleting
		}
	}
	return added, slices.DeleteFunc(slices.Clone(added), func(f Finalizer) bool { return !held[f] })
}
