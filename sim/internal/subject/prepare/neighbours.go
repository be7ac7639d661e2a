package prepare

import (
	"maps"
	"reflect"
	"slices"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/operator/diagnose"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/workload"
	"github.com/vmreplay/vmreplay/sim/internal/world/neighbours"
)

// neighboursKeyword is the field of a scenario's given section that lists its neighbours.
const neighboursKeyword = "neighbours"

// loadBalancerIP is an address that is reserved for documentation.
const loadBalancerIP = "192.0.2.1"

// addNeighbour adds an entry to the neighbours of all scenarios, and reports whether it is new.
func (rp *Repairer) addNeighbour(entry map[string]any) bool {
	if slices.ContainsFunc(rp.neighbours, func(known any) bool { return reflect.DeepEqual(known, entry) }) {
		return false
	}
	return rp.setNeighbours(slices.Concat(rp.neighbours, []any{entry}))
}

// setNeighbours replaces the neighbours of all scenarios, and reports whether their number changes. It copies the map
// of stubs before the change, because an inquiry keeps the previous map in order to restore it.
func (rp *Repairer) setNeighbours(entries []any) bool {
	rp.neighbours = entries
	if len(rp.Subject.Operator.Stubs[neighboursKeyword]) == len(entries) {
		return false
	}
	stubs := discover.Stubs{}
	maps.Copy(stubs, rp.Subject.Operator.Stubs)
	stubs[neighboursKeyword] = entries
	if len(entries) == 0 {
		delete(stubs, neighboursKeyword)
	}
	rp.Subject.Operator.Stubs = stubs
	return true
}

// neighbourOf returns a neighbour, a simulated controller of another project, that does one thing to the objects of a
// kind. It may set their status, for example, or remove a finalizer. deleting says whether the neighbour acts on
// objects that are being deleted, or on the others. A run depends on the guess g if the neighbour writes such an object.
func neighbourOf(kind schema.GroupVersionKind, field string, value any, deleting bool, g Guess) addition {
	g.Kind = GuessedNeighbour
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
func (rp *Repairer) statusNeighbour(kind schema.GroupVersionKind) []addition {
	if kind.GroupKind() == (schema.GroupKind{Kind: "Service"}) {
		status := map[string]any{"loadBalancer": map[string]any{"ingress": []any{map[string]any{"ip": loadBalancerIP}}}}
		return []addition{neighbourOf(kind, "status", status, false, Guess{Text: "a load balancer with the address " + loadBalancerIP, Why: "for which a Service waits"})}
	}
	status := rp.Subject.Operator.ReadyStatus(kind.GroupKind())
	if status == nil {
		return nil
	}
	return []addition{neighbourOf(kind, "status", status, false, Guess{Text: "a controller that makes each " + kind.Kind + " ready", Why: "because none runs"})}
}

// playFinalizerOwners looks at the finalizers that the operator adds in the probe r. If only an absent program removes
// a finalizer, and a trial shows that the finalizer holds up the sample's deletion, a neighbour takes that program's
// place. The result reports whether a trial has run.
func (rp *Repairer) playFinalizerOwners(sc *workload.Scenario, r *sim.Result) bool {
	processes := diagnose.Processes(rp.Subject.Operator)
	added, _ := diagnose.Finalizers(processes, r.Trace)
	added = slices.DeleteFunc(added, func(f diagnose.Finalizer) bool {
		owner := rp.Subject.ownerOf(f)
		return owner == nil || !owner.Removes || !rp.Log.FirstTime(needKey{sc.Sample.GetKind(), f})
	})
	if len(added) == 0 {
		return false
	}
	deletion := *sc
	deletion.History = workload.Sequence(workload.Delete{})
	for played := true; played; { // one finalizer may hide another
		played = false
		deleted := rp.trialRun(&deletion)
		if deleted == nil {
			break
		}
		_, holding := diagnose.Finalizers(processes, deleted.Trace)
		for _, f := range holding {
			if slices.Contains(added, f) {
				g := Guess{Text: "a controller that removes the finalizer " + f.Name, Why: "as " + rp.Subject.ownerOf(f).Name + " does, which does not run"}
				played = rp.keepAdditions(sc.Sample, []addition{neighbourOf(f.Kind, "removesFinalizer", f.Name, true, g)}, nil) || played
			}
		}
	}
	return true
}
