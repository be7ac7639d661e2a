package recorder

import "github.com/vmreplay/vmreplay/sim/engine"

// A shownTrace cuts a trace down to the times at which a test of FaultPlan.Shown runs.
type shownTrace struct {
	// steps and notes are the lengths that stay.
	steps, notes int
	wasShown     bool
}

// endTurn keeps or discards what the last turn has added. The turn in which a test ends still belongs to that test.
func (s *shownTrace) endTurn(t *engine.Trace, isShown bool) {
	if isShown || s.wasShown {
		s.steps = len(t.Steps)
		s.notes = len(t.Notes)
	}
	s.wasShown = isShown
	t.Steps = t.Steps[:s.steps]
	t.Notes = t.Notes[:s.notes]
}
