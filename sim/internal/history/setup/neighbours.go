package setup

import (
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/statusfakes"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/diagnose"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/guess"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/synthesis"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
)

// neighboursKeyword is the field of a scenario's given section that lists its neighbours: the simulated controllers
// of other projects.
const neighboursKeyword = "neighbours"

// loadBalancerIP is an address that is reserved for documentation.
const loadBalancerIP = "192.0.2.1"

var serviceKind = schema.GroupKind{Kind: "Service"}

// neighbourOf returns the entry of a neighbour that does one thing to the objects of a kind.
func neighbourOf(kind schema.GroupVersionKind, field string, value any) map[string]any {
	return map[string]any{"apiVersion": kind.GroupVersion().String(), "kind": kind.Kind, field: value}
}

// statusNeighbour returns a neighbour that makes the objects of a kind ready, or nil unless their schema shows how. For
// Services it is the controller of a cloud provider.
func statusNeighbour(o *discover.Operator, kind schema.GroupVersionKind) map[string]any {
	if kind.GroupKind() == serviceKind {
		return neighbourOf(kind, "status", map[string]any{"loadBalancer": map[string]any{"ingress": []any{map[string]any{"ip": loadBalancerIP}}}})
	}
	if status := synthesis.ReadyStatus(o.CRDs, kind.GroupKind()); status != nil {
		return neighbourOf(kind, "status", status)
	}
	return nil
}

// neighbourGuess describes the entry of a neighbour. A run depends on the guess if the neighbour writes an object.
func (s *OperatorUnderTest) neighbourGuess(entry map[string]any) Guess {
	kind := (&unstructured.Unstructured{Object: entry}).GroupVersionKind()
	finalizer, deleting := entry["removesFinalizer"].(string)
	g := Guess{Kind: GuessedNeighbour, Text: "a controller that makes each " + kind.Kind + " ready", Why: "because none runs"}
	switch {
	case deleting:
		g.Text = "a controller that removes the finalizer " + finalizer
		if owner := s.ownerOf(diagnose.Finalizer{Kind: kind, Name: finalizer}); owner != nil {
			g.Why = "as " + owner.Name + " does, which does not run"
		}
	case kind.GroupKind() == serviceKind:
		g.Text, g.Why = "a load balancer with the address "+loadBalancerIP, "for which a Service waits"
	}
	g.Used = func(r *run.Result) bool {
		return slices.ContainsFunc(r.Trace.Steps, func(step engine.Step) bool {
			return step.Point.Process == statusfakes.Process && slices.ContainsFunc(step.Changes, func(c engine.Change) bool {
				content := c.Before.Content()
				metadata, _ := content["metadata"].(map[string]any)
				return content["kind"] == kind.Kind && (metadata["deletionTimestamp"] != nil) == deleting
			})
		})
	}
	return g
}

// playFinalizerOwners looks at the finalizers that the operator adds in the attempt a. If only an absent program
// removes a finalizer, and a run shows that the finalizer holds up the sample's deletion, a neighbour takes that
// program's place.
func (b bench) playFinalizerOwners(a *Attempt) error {
	processes := diagnose.Processes(b.chooser.Subject.Operator)
	added, _ := diagnose.Finalizers(processes, a.trace)
	added = slices.DeleteFunc(added, func(f diagnose.Finalizer) bool {
		owner := b.chooser.Subject.ownerOf(f)
		return owner == nil || !owner.Removes || !b.chooser.Log.FirstTime([2]any{a.Sample.GetKind(), f})
	})
	deletion := *b.scenario
	deletion.History = action.Sequence(action.Delete{})
	for len(added) > 0 { // one finalizer may hide another
		next := b.current()
		deleted, err := bench{b.chooser, b.task, &deletion}.run(next)
		if err != nil || deleted.Stage == guess.NoVerdict {
			return err
		}
		_, holding := diagnose.Finalizers(processes, deleted.trace)
		for _, f := range holding {
			if i := slices.Index(added, f); i >= 0 {
				entry := neighbourOf(f.Kind, "removesFinalizer", f.Name)
				next.neighbours, next.guesses = slices.Concat(next.neighbours, []any{entry}), append(next.guesses, b.chooser.Subject.neighbourGuess(entry))
				added = slices.Delete(added, i, i+1)
			}
		}
		if len(next.guesses) == 0 {
			break
		}
		b.keep(next)
	}
	return nil
}
