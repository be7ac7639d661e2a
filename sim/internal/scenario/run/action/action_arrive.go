package action

import (
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

// Arrive is the creation of an input after the operator has looked for it. The input does not exist before.
type Arrive struct{ Supply SuppliedObject }

func (a Arrive) perform(s *Script) {
	manifest := delta.Apply(a.Supply.Manifest, a.Supply.Changes...)
	s.leaveOut(manifest)
	s.need([]delta.FieldChange{{Objects: a.Supply.Objects}})
	for i, e := range creationOf(manifest) {
		s.emit([]string{LateEvent, "becomes-ready"}[i], e)
	}
	s.vary(manifest, Late)
	s.say("late-"+jsonobj.KindOf(manifest), "the user creates the %s, which has been missing until then", nameOf(manifest))
}
