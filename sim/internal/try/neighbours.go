package try

import (
	"maps"
	"reflect"
	"slices"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/diagnose"
	"github.com/vmreplay/vmreplay/sim/internal/discover"
	"github.com/vmreplay/vmreplay/sim/internal/neighbours"
	"github.com/vmreplay/vmreplay/sim/internal/workload"
)

// neighboursKeyword is the field of a scenario's given section that lists its neighbours.
const neighboursKeyword = "neighbours"

// loadBalancerIP is an address that is reserved for documentation.
const loadBalancerIP = "192.0.2.1"

// addNeighbour adds an entry to the neighbours of all scenarios, and reports whether it is new.
func (s *session) addNeighbour(entry map[string]any) bool {
	if slices.ContainsFunc(s.supplies.neighbours, func(known any) bool { return reflect.DeepEqual(known, entry) }) {
		return false
	}
	return s.setNeighbours(slices.Concat(s.supplies.neighbours, []any{entry}))
}

// setNeighbours replaces the neighbours of all scenarios, and reports whether their number changes. It
// replaces the map of stubs, because those who try stubs keep the previous one.
func (s *session) setNeighbours(entries []any) bool {
	s.supplies.neighbours = entries
	if len(s.operator.Stubs[neighboursKeyword]) == len(entries) {
		return false
	}
	stubs := discover.Stubs{}
	maps.Copy(stubs, s.operator.Stubs)
	if stubs[neighboursKeyword] = entries; len(entries) == 0 {
		delete(stubs, neighboursKeyword)
	}
	s.operator.Stubs = stubs
	return true
}

// neighbourOf returns a neighbour that does one thing to the objects of a kind. A run depends on it if it
// writes one of them while that is being deleted, or is not, as deleting says.
func neighbourOf(kind schema.GroupVersionKind, field string, value any, deleting bool, g Guess) addition {
	g.Used = func(r *sim.Result) bool {
		return slices.ContainsFunc(r.Trace.Steps, func(step engine.Step) bool {
			return step.Point.Process == neighbours.Process && slices.ContainsFunc(step.Changes, func(c engine.Change) bool {
				content := c.Before.Content()
				metadata, _ := content["metadata"].(map[string]any)
				return content["kind"] == kind.Kind && (metadata["deletionTimestamp"] != nil) == deleting
			})
		})
	}
	return addition{neighbour: map[string]any{"apiVersion": kind.GroupVersion().String(), "kind": kind.Kind, field: value}, guess: g}
}

// statusNeighbour returns a neighbour that makes the objects of a kind ready, if their schema shows how. For
// Services it is the controller of a cloud provider.
func (s *session) statusNeighbour(kind schema.GroupVersionKind) []addition {
	if kind.GroupKind() == (schema.GroupKind{Kind: "Service"}) {
		status := map[string]any{"loadBalancer": map[string]any{"ingress": []any{map[string]any{"ip": loadBalancerIP}}}}
		return []addition{neighbourOf(kind, "status", status, false, Guess{Text: "a load balancer with the address " + loadBalancerIP, Why: "for which a Service waits"})}
	}
	status := s.operator.ReadyStatus(kind.GroupKind())
	if status == nil {
		return nil
	}
	return []addition{neighbourOf(kind, "status", status, false, Guess{Text: "a controller that makes each " + kind.Kind + " ready", Why: "because none runs"})}
}

// playFinalizerOwners adds a neighbour for each finalizer that the operator adds in the probe r, that only
// an absent program removes, and that does hold up the sample's deletion. It reports whether it ran a trial.
func (s *session) playFinalizerOwners(sc *workload.Scenario, r *sim.Result) bool {
	processes := diagnose.Processes(s.operator)
	added, _ := diagnose.Finalizers(processes, r.Trace)
	added = slices.DeleteFunc(added, func(f diagnose.Finalizer) bool {
		owner := s.ownerOf(f)
		return owner == nil || !owner.Removes || !s.firstTime(needKey{sc.Sample.GetKind(), f})
	})
	if len(added) == 0 {
		return false
	}
	deletion := *sc
	deletion.History = workload.Sequence(workload.Delete{})
	for played := true; played; { // one finalizer may hide another
		played = false
		deleted := s.trialRun(&deletion)
		if deleted == nil {
			break
		}
		_, holding := diagnose.Finalizers(processes, deleted.Trace)
		for _, f := range holding {
			if slices.Contains(added, f) {
				g := Guess{Text: "a controller that removes the finalizer " + f.Name, Why: "as " + s.ownerOf(f).Name + " does, which does not run"}
				played = s.keepAdditions(sc.Sample, []addition{neighbourOf(f.Kind, "removesFinalizer", f.Name, true, g)}, nil) || played
			}
		}
	}
	return true
}

// ownerOf returns the absent controller that a finalizer belongs to, or nil.
func (s *session) ownerOf(f diagnose.Finalizer) *discover.AbsentOwner {
	owner, known := s.supplies.owners[f]
	if known {
		return owner
	}
	if found, ok := s.operator.FinalizerOwner(f.Name, f.Kind.GroupKind()); ok {
		owner = &found
	}
	if s.supplies.owners == nil {
		s.supplies.owners = map[diagnose.Finalizer]*discover.AbsentOwner{}
	}
	s.supplies.owners[f] = owner
	return owner
}

// absentComponent names the program that does not run and whose finalizer holds up a deletion at the end of
// a run, or returns "".
func (s *session) absentComponent(r *sim.Result) string {
	if r == nil || r.Trace == nil {
		return ""
	}
	_, holding := diagnose.Finalizers(diagnose.Processes(s.operator), r.Trace)
	for _, f := range holding {
		if owner := s.ownerOf(f); owner != nil {
			return owner.Name
		}
	}
	return ""
}
