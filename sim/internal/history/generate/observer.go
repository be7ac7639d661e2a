package generate

import "github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"

// An observer reads from a run what the operator has done for a subject. It asks for no run, and changes no state of the search.
type observer struct {
	target *action.Target
	// creation tells what the operator does when the user only creates the subject.
	creation *creationRun
}

func (s *SampleSearch) observer() observer { return observer{target: &s.Target, creation: &s.creation} }
