package action

import (
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

// A Departure is a ChangeInput that leads to a named state, such as Unselected. It can happen as an action, or hold from the
// start: see History.StartingWith.
type Departure struct {
	Input   Input
	State   InputState
	Changes []delta.FieldChange
}

func (d Departure) perform(s *Script) { ChangeInput{d.Input, d.Changes}.lead(s, d.State) }

// StartingWith returns h with an input that is created in another state.
func (h History) StartingWith(d Departure) History {
	return h.With(SuppliedObject{Manifest: d.Input.Manifest, Changes: d.Changes, State: d.State})
}

// UndoEvent is the name of a timeline event that undoes the previous patch of the same object, or of its status. The
// reference run leaves that patch out.
const UndoEvent = "undoes-patch"

// Undo is another client's change of an input back to its manifest.
type Undo struct{ Input Input }

func (u Undo) perform(s *Script) {
	current, original := s.inputs[u.Input.String()], u.Input.Manifest
	if jsonobj.Map(current, "metadata", "labels") != nil && jsonobj.Map(original, "metadata", "labels") == nil {
		// A patch that removes the whole map would remove the operator's labels too.
		original = delta.Apply(original, delta.FieldChange{Path: delta.PathOf("metadata", "labels"), Value: map[string]any{}})
	}
	if current == nil || jsonobj.Equal(current, original) {
		s.Unusable = true
		return
	}
	s.inputs[u.Input.String()] = original
	s.emit(UndoEvent, patchOf(original, delta.MergePatch(current, original)))
	s.vary(original, Undone)
	s.say("undo", "another client %s in the %s", describeEdit(changedFields(current, original)), u.Input)
}

// Recover is like SetStatus for a status that undoes the previous one.
type Recover SetStatus

func (a Recover) perform(s *Script) {
	s.emit(UndoEvent, statusPatchOf(a.Input.Manifest, a.Status.Fields))
	s.vary(a.Input.Manifest, Undone)
	s.say("recover", "the controller of the %s reports it as %s", a.Input, a.Status.Name)
}
