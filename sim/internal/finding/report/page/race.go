package page

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report/record"
)

// pickRace picks the steps of a suite's run: the faults, the operations that race and the test's last operation, and then
// the writes that lead to them.
func (s *selection) pickRace() {
	byTest := s.where(func(step *record.Step) bool { return step.Process == s.Tester && step.Kind != "" })
	racing := s.where(func(step *record.Step) bool { return step.Race != "" && step.Kind+step.Object != "" })
	s.pick(essential, slices.Concat(ends(s.faults, maxEach), racing, last(byTest, 1))...)
	for i := range s.picked {
		for _, ref := range objectsOf(&s.Steps[i]) {
			s.touched[ref] = true
		}
	}
	writes := func(is func(*record.Step) bool) []int {
		return last(s.where(func(step *record.Step) bool { return len(step.Changes) > 0 && is(step) }), maxEach)
	}
	s.pick(reaction, last(writes(func(step *record.Step) bool { return step.Process == s.Tester }), maxRepeats)...)
	s.pick(reaction, writes(func(step *record.Step) bool { return s.isAbout(step, s.touched) })...)
	s.pick(reaction, last(s.where(func(step *record.Step) bool { return step.Verb == engine.VerbAnswer }), maxRepeats)...)
	s.pick(background, writes(s.isRequest)...)
}

func isOfSuite(r Run) bool { return r.Record != nil && r.Record.Tester != "" }

// isReferenceOf reports whether a run of a suite has the test of a finding's run, and shows no finding.
func isReferenceOf(r, found Run) bool {
	return isOfSuite(r) && r.Cause == "" && r.Scenario == found.Scenario && r.Path == found.Path
}
