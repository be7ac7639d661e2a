package action

import (
	"fmt"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// ForeignFinalizer is the finalizer of another controller, which delays the deletions of DeleteHeld and HoldInput.
const ForeignFinalizer = "example.com/another-controller"

// heldTime is how long that controller takes to remove its finalizer.
const heldTime = time.Minute

// DeleteHeld is the user's deletion of the object, while the object has the finalizer of another controller. The
// operator thus still sees the object after it has removed its own finalizer.
type DeleteHeld struct {
	// Forever makes the other controller keep its finalizer.
	Forever bool
}

func (d DeleteHeld) perform(s *Script) {
	if !s.exists() {
		return
	}
	// A merge patch would replace the operator's finalizers, so the object has the foreign one from its creation. For the
	// same reason, the finalizer is not removed until it is the only one.
	object, path := s.current, delta.PathOf("metadata", "finalizers")
	own := jsonobj.List(s.Initial, "metadata", "finalizers")
	s.Initial = delta.Apply(s.Initial, delta.FieldChange{Path: path, Value: append(slices.Clone(own), ForeignFinalizer)})
	s.emit("deleted", event{"delete": identify(object)})
	s.vary(object, Terminating)
	s.say("delete-held", "the user deletes the %s, which has the finalizer of another controller", s.target.Kind())
	if s.current = nil; d.Forever {
		return
	}
	live := fmt.Sprintf("object(%q, %q)", s.target.Resource, jsonobj.KeyOf(object))
	release := finalizersPatchOf(object, nil)
	release["when"] = fmt.Sprintf("%s != null && has(%[1]s.metadata.deletionTimestamp) && %[1]s.metadata.finalizers == [%q]", live, ForeignFinalizer)
	release["after"], s.delay = syntax.ShortDuration(heldTime), heldTime
	s.emit("released", release)
	s.say("released", "that controller removes its finalizer last")
}

// HoldInput is like DeleteInput, but the finalizer of another controller keeps the input terminating for a while.
// The input must have no other finalizer.
type HoldInput struct{ Input Input }

func (h HoldInput) perform(s *Script) {
	s.emit("held", finalizersPatchOf(h.Input.Manifest, []any{ForeignFinalizer}))
	DeleteInput{Input: h.Input}.perform(s)
	s.delay = heldTime
	s.emit("released", finalizersPatchOf(h.Input.Manifest, nil))
	s.vary(h.Input.Manifest, Terminating)
	s.say("slowly", "a finalizer of another controller keeps the %s for a minute", h.Input.Kind())
}

// finalizersPatchOf returns the event that replaces the finalizers of an object. nil removes them.
func finalizersPatchOf(object map[string]any, finalizers any) event {
	return patchOf(object, map[string]any{"metadata": map[string]any{"finalizers": finalizers}})
}
