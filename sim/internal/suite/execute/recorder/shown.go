package recorder

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// A shownTrace cuts a trace down to the times at which a test of FaultPlan.Shown runs. Of the other times it keeps
// the last write of each object, so that the trace has the objects with which such a test begins.
type shownTrace struct {
	// steps and notes are the lengths that stay.
	steps, notes int
	wasShown     bool
	discarded    lastWrites
}

// endTurn keeps or discards what the last turn has added. The turn in which a test ends still belongs to that test.
func (s *shownTrace) endTurn(t *engine.Trace, isShown bool) {
	if isShown || s.wasShown {
		earlier := s.discarded.take()
		t.Steps = slices.Insert(t.Steps, s.steps, earlier...)
		for i := s.notes; i < len(t.Notes); i++ {
			t.Notes[i].After += len(earlier)
		}
		s.steps = len(t.Steps)
		s.notes = len(t.Notes)
	}
	s.discarded.add(t.Steps[s.steps:])
	s.wasShown = isShown
	t.Steps = t.Steps[:s.steps]
	t.Notes = t.Notes[:s.notes]
}
