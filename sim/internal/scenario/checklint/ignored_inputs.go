package checklint

import (
	"iter"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/implemented"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/event"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// An input is a write that the fakes and databases of a run receive.
type input struct {
	implemented.ObjectWrite
	key string
	// object has the positions of a manifest's fields. Any other event of the scenario has only its own position.
	object *scenario.Object
	event  scenario.Pos
	// process names the controller that has written the input. It is "" for an input of the scenario.
	process string
}

type objectName struct{ kind, key string }

func (n objectName) String() string { return strings.TrimSpace(n.kind + " " + n.key) }

func (in *input) name() objectName { return objectName{in.Kind, in.key} }

// positionOf returns the position of a field, and whether the field is written out there.
func (in *input) positionOf(path string) (at scenario.Pos, isOwn bool) {
	o := in.object
	switch {
	case o == nil:
		return in.event, in.process == ""
	case o.Fields == nil: // a default object of the cluster
		return o.Pos, false
	}
	// All that comes from a sample or from given.operator has the one position of that reference.
	at = o.At(path)
	identity := []scenario.Pos{o.At("apiVersion"), o.At("kind"), o.At("metadata.name")}
	return at, !slices.Contains(identity, at)
}

// scenarioInputs returns the initial objects of a run, and its events that write a named kind.
func scenarioInputs(r *run.Result) (all []input) {
	for i := range r.Scenario.Given.Objects {
		in := manifestInput(&r.Scenario.Given.Objects[i])
		in.IsInitial = true
		all = append(all, in)
	}
	for i, e := range r.Scenario.Timeline {
		var in input
		switch do := e.Do.(type) {
		case *event.Apply:
			in = manifestInput(do.Object)
		case *event.Patch:
			in = input{ObjectWrite: implemented.ObjectWrite{Kind: do.Kind, Content: do.Merge}, key: do.Name, event: e.Pos}
		case *event.Delete:
			in = input{ObjectWrite: implemented.ObjectWrite{Kind: do.Kind}, key: do.Name, event: e.Pos}
		default:
			if e.Point().Verb == "update" { // the action of a pack, of which only the run shows what it writes
				all = append(all, changedBy(e.Pos, changesOfEvent(r, i))...)
			}
			continue
		}
		for _, c := range changesOfEvent(r, i) {
			if c.Ref.Kind == in.Kind && c.Ref.Key() == in.key {
				in.addChange(c)
			}
		}
		all = append(all, in)
	}
	return all
}

// changedBy returns the fields that an event has changed.
func changedBy(event scenario.Pos, changes []engine.Change) (all []input) {
	for _, c := range changes {
		in := input{ObjectWrite: implemented.ObjectWrite{Kind: c.Ref.Kind}, key: c.Ref.Key(), event: event}
		in.addChange(c)
		in.Content = changedFields(in.Before, in.After)
		all = append(all, in)
	}
	return all
}

func manifestInput(o *scenario.Object) input {
	return input{ObjectWrite: implemented.ObjectWrite{Kind: o.Kind, Content: o.Content}, key: o.Key(), object: o}
}

// changesOfEvent returns what the timeline's event with an index has changed.
func changesOfEvent(r *run.Result, index int) []engine.Change {
	for _, done := range r.Events {
		if done.Index == index && !done.Failed && done.Step < len(r.Trace.Steps) {
			return r.Trace.Steps[done.Step].Changes
		}
	}
	return nil
}

func (in *input) addChange(c engine.Change) {
	if c.Before != nil && c.After != nil {
		in.Before, in.After = c.Before.Content(), c.After.Content()
	}
}

// controllerInputs yields the objects that the scenario's controllers have created, and the fields that they have changed.
func controllerInputs(r *run.Result) iter.Seq[*input] {
	return func(yield func(*input) bool) {
		for i := range r.Trace.Steps {
			step := &r.Trace.Steps[i]
			if !slices.ContainsFunc(r.Scenario.Controllers, func(c scenario.Controller) bool { return c.Name == step.Point.Process }) {
				continue
			}
			for _, c := range step.Changes {
				if c.After == nil {
					continue
				}
				in := &input{ObjectWrite: implemented.ObjectWrite{Kind: c.Ref.Kind}, key: c.Ref.Key(), process: step.Point.Process}
				in.addChange(c)
				in.Content = changedFields(in.Before, c.After.Content())
				if !yield(in) {
					return
				}
			}
		}
	}
}

// changedFields returns the fields of after that before lacks, or has with another value. A list counts as one value.
func changedFields(before, after map[string]any) map[string]any {
	if before == nil {
		return after
	}
	changed := map[string]any{}
	for name, value := range after {
		if jsonobj.Equal(before[name], value) {
			continue
		}
		if m, isMap := value.(map[string]any); isMap {
			value = changedFields(jsonobj.Map(before, name), m)
		}
		changed[name] = value
	}
	return changed
}
