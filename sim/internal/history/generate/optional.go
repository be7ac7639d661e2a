package generate

import (
	"reflect"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

// A child identifies an object of the operator across runs.
type child struct{ kind, role string }

// optionalChildren plans the updates of the children that the sample lacks. An edit of the sample can only create such a
// child, so it never shows whether the operator keeps the child up to date.
type optionalChildren struct {
	subject *SampleSearch
	// known holds the children that have got a history.
	known []child
}

// maxOptionalChildren is the number of children after which no further one gets a history, and maxNamedFields bounds
// the fields that such a history adds.
const maxOptionalChildren, maxNamedFields = 8, 12

// queueUpdate queues a history if an edit of the sample has created a new child. The object begins with that edit, and with
// the fields that are named after the child. Then those fields get other values.
func (o *optionalChildren) queueUpdate(enabling []delta.FieldChange, created []child) {
	s := o.subject
	fresh := slices.DeleteFunc(slices.Clone(created), func(c child) bool {
		return slices.Contains(s.creation.children, c) || slices.Contains(o.known, c)
	})
	if len(fresh) == 0 || len(o.known) >= maxOptionalChildren {
		return
	}
	o.known = append(o.known, fresh...)
	named, edits := o.fieldsNamedAfter(fresh[0]), []action.Transition{{From: enabling}}
	for _, c := range named {
		edits = append(edits, action.Transition{From: []delta.FieldChange{c}})
	}
	initial := action.Pack(edits, maxBatch)[0].From
	edited := slices.DeleteFunc(slices.Clone(initial), func(c delta.FieldChange) bool {
		return len(named) > 0 && !slices.ContainsFunc(named, func(other delta.FieldChange) bool { return slices.Equal(other.Path, c.Path) })
	})
	if others := o.otherValues(edited); len(others) > 0 {
		s.surveyor.queueCombined(action.Contracts, action.Transition{From: initial, To: others}.History())
	}
}

// fieldsNamedAfter returns first values for the fields whose paths have the words that tell a child from those of the
// sample. For the Service shop-node-port beside the Service shop, that includes spec.nodePortService.annotations.
func (o *optionalChildren) fieldsNamedAfter(c child) (all []delta.FieldChange) {
	s := o.subject
	words := slices.DeleteFunc(state.Words(state.BareKind(c.kind)+" "+c.role), func(word string) bool {
		return slices.ContainsFunc(s.creation.children, func(other child) bool { return slices.Contains(state.Words(other.kind+" "+other.role), word) })
	})
	for _, f := range s.LeafFields() {
		own := state.Words(f.Path.String())
		lacksWord := slices.ContainsFunc(words, func(word string) bool { return !slices.Contains(own, word) })
		if len(words) > 0 && !lacksWord && !f.Immutable && f.Source != delta.Guessed && len(all) < maxNamedFields {
			all = append(all, f.Values[0])
		}
	}
	return all
}

// otherValues returns changes that give some fields their second values. A boolean keeps its value, because the other
// one may remove the child.
func (o *optionalChildren) otherValues(first []delta.FieldChange) (all []delta.FieldChange) {
	for _, c := range first {
		_, isBoolean := c.Value.(bool)
		if f := o.subject.FieldAt(c.Path.String()); f != nil && !isBoolean && len(f.Values) > 1 && reflect.DeepEqual(c, f.Values[0]) {
			all = append(all, delta.FieldChange{Path: c.Path, Value: f.Values[1].Value, Objects: f.Values[1].Objects})
		}
	}
	return all
}
