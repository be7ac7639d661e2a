package oracle

import (
	"maps"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

// LifeOf returns the history that creates the object with some changes, and then deletes it. PartingOf compares two such
// lives.
func LifeOf(initial []delta.FieldChange) action.History {
	i := slices.IndexFunc(oracles, func(d Oracle) bool { return d.Traits.ComparesLives })
	return action.Sequence(action.Delete{}).From(initial...).JudgedBy(oracles[i].Name)
}

// A Parting is the first difference between two runs that differ only in the spec of one object.
type Parting struct {
	// Step is the step that differs, in the run that takes it earlier. It is nil if only the operator's timers differ.
	Step *engine.Step
	// Early reports that the step ends a wait, which lasts longer in the other run.
	Early bool
}

// PartingOf compares two runs that differ only in the spec of an object, or in the given blocks of its metadata. It
// returns nil if that has changed nothing at all. Runs are deterministic, so the comparison needs no mask. It sees the
// content of calls only if both runs have recorded it.
func PartingOf(a, b *engine.Trace, subject engine.Ref, varied ...string) *Parting {
	for i := range max(len(a.Steps), len(b.Steps)) {
		switch {
		case i >= len(b.Steps) || i < len(a.Steps) && a.Steps[i].At < b.Steps[i].At:
			return &Parting{&a.Steps[i], i == 0 || a.Steps[i].At > a.Steps[i-1].At}
		case i >= len(a.Steps) || b.Steps[i].At < a.Steps[i].At:
			return &Parting{&b.Steps[i], i == 0 || b.Steps[i].At > b.Steps[i-1].At}
		case !isSameStep(&a.Steps[i], &b.Steps[i], subject, varied):
			return &Parting{Step: &b.Steps[i]}
		}
	}
	if !maps.Equal(timersOf(a), timersOf(b)) {
		return &Parting{}
	}
	return nil
}

// timersOf returns the delays after which a run has requeued its keys. Such a timer may outlast the run.
func timersOf(t *engine.Trace) map[string]bool {
	all := map[string]bool{}
	for i := range t.Notes {
		if t.Notes[i].Op == protocol.QueueAddAfter {
			all[t.Notes[i].Text] = true
		}
	}
	return all
}

func isSameStep(a, b *engine.Step, subject engine.Ref, varied []string) bool {
	if a.Point != b.Point || a.Outcome != b.Outcome {
		return false
	}
	// The path of a watch has a random timeout, which depends on the order in which the informers start.
	if x, y := a.Exchange, b.Exchange; x != nil && y != nil && len(a.Changes) == 0 && a.Point.Kind != subject.Kind && a.Point.Verb != "watch" &&
		(x.Path != y.Path || !slices.Equal(x.Args, y.Args) || !slices.Equal(x.Body, y.Body)) {
		return false
	}
	return slices.EqualFunc(a.Changes, b.Changes, func(x, y engine.Change) bool {
		switch {
		case x.Ref != y.Ref || x.After == nil || y.After == nil:
			return x.Ref == y.Ref && x.After == nil && y.After == nil
		case x.Ref != subject:
			return jsonobj.Equal(x.After.Content(), y.After.Content())
		}
		outside := func(c engine.Change) map[string]any {
			metadata := maps.Clone(jsonobj.Map(c.After.Content(), "metadata"))
			maps.DeleteFunc(metadata, func(block string, _ any) bool { return slices.Contains(varied, block) })
			return state.Flatten(map[string]any{"metadata": metadata, "status": c.After.Content()["status"]}).Leaves
		}
		return maps.EqualFunc(outside(x), outside(y), state.Equal)
	})
}
