package action

import (
	"maps"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

// ChangeInput is another client's change of some fields of an object that the operator reads.
type ChangeInput struct {
	Input   Input
	Changes []delta.FieldChange
}

var _ = register(func(s *Subject) (all []Proposal) {
	kinds := map[string]bool{}
	for _, child := range s.Children {
		if c, ok := drift(child); ok && !kinds[jsonobj.KindOf(child)] {
			kinds[jsonobj.KindOf(child)] = true
			all = append(all, Proposal{History: Sequence(ChangeInput{Input{Manifest: child, IsChild: true}, []delta.FieldChange{c}}), Priority: Environment})
		}
	}
	return all
})

func (c ChangeInput) perform(s *Script) { c.lead(s, Changed) }

// lead performs the change, which leads to the given state.
func (c ChangeInput) lead(s *Script, state InputState) {
	in, edited := c.Input, delta.Apply(c.Input.Manifest, c.Changes...)
	changes := changedFields(in.Manifest, edited)
	if s.Unusable = s.Unusable || len(changes) == 0; !s.exists() {
		return
	}
	eventName, name := "input-changed", "change-"
	if in.IsChild {
		eventName, name = "child-edited", "edit-child-"
	}
	s.need(c.Changes)
	s.emit(eventName, patchOf(in.Manifest, delta.MergePatch(in.Manifest, edited)))
	s.inputs[in.String()] = edited
	s.vary(in.Manifest, state)
	s.say(name+in.Kind(), "another client %s in the %s", describeEdit(changes), in)
}

// drift returns the change of one mutable field of a child. ok is false if drift knows of none.
func drift(child map[string]any) (_ delta.FieldChange, ok bool) {
	for _, name := range []string{"replicas", "maxUnavailable", "minAvailable", "maxReplicas"} {
		if n, has := jsonobj.Field(child, "spec", name).(int64); has {
			return delta.FieldChange{Path: delta.PathOf("spec", name), Value: n + 1}, true
		}
	}
	switch data := jsonobj.Map(child, "data"); {
	case jsonobj.KindOf(child) == "Service" && len(jsonobj.Items(child, "spec", "ports")) > 0:
		return delta.FieldChange{Path: delta.PathOf("spec", "ports").Index(0).Key("targetPort"), Value: int64(4242)}, true
	case jsonobj.KindOf(child) == "ConfigMap" && len(data) > 0:
		return delta.FieldChange{Path: delta.PathOf("data", slices.Min(slices.Collect(maps.Keys(data)))), Value: "edited"}, true
	}
	return delta.FieldChange{Path: delta.PathOf("rules"), Remove: true}, len(jsonobj.Items(child, "rules")) > 0
}
