package action

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

// Edit is the user's change of some fields: it sets, changes, zeroes or removes them, or adds or removes
// a list item or a map key. Package generate chooses the fields.
type Edit struct{ Changes []delta.FieldChange }

func (e Edit) perform(s *Script) {
	if s.exists() {
		s.need(e.Changes)
		s.change("changed", "edit-"+fieldName(e.Changes), delta.Apply(s.current, e.Changes...))
	}
}

// change patches the object, so that it has the given manifest.
func (s *Script) change(eventName, name string, next map[string]any) {
	changes := changedFields(s.current, next)
	if len(changes) == 0 || s.target.Valid != nil && s.target.Valid(next, s.current) != nil {
		s.Unusable = true
		return
	}
	s.emit(eventName, patchOf(s.current, delta.MergePatch(s.current, next)))
	s.say(name, "the user %s", describeEdit(changes))
	s.current = next
	s.Removal = !slices.ContainsFunc(changes, func(c delta.ValuePair) bool { return !removes(c) })
}
