package guess

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
)

func TestAGuessMustPayOff(t *testing.T) {
	waiting := Score{Stage: Admitted, State: coverage.NeverReady, Troubled: true, Reached: 100}
	silent := Score{Stage: Admitted, State: coverage.Unreported, Reached: 100}
	ready := Score{Stage: Admitted, State: coverage.Ready, Reached: 100}
	rejected := Score{Stage: Rejected, Reached: 10}
	for _, test := range []struct {
		name            string
		old             Score
		change          func(*Score)
		beats, replaces bool
	}{
		{"the same", waiting, func(*Score) {}, false, false},
		{"one more statement", waiting, func(s *Score) { s.Reached++ }, false, false},
		{"more code", waiting, func(s *Score) { s.Reached = 130 }, true, false},
		{"much more code", waiting, func(s *Score) { s.Reached = 160 }, true, true},
		{"no complaint", waiting, func(s *Score) { s.Troubled = false }, true, true},
		{"ready without the error handling", waiting, func(s *Score) { s.State, s.Reached = coverage.Ready, 90 }, true, true},
		{"ready because switched off", waiting, func(s *Score) { s.State, s.Reached = coverage.Ready, 20 }, false, false},
		{"a failed check", waiting, func(s *Score) { s.Failed, s.Reached = 1, 300 }, false, false},
		{"a failed check for lack of an answer", waiting, func(s *Score) { s.Failed, s.Unanswered, s.Reached = 1, true, 300 }, true, true},
		{"rejected", waiting, func(s *Score) { s.Stage, s.Reached = Rejected, 300 }, false, false},
		{"one more reason for the rejection", rejected, func(s *Score) { s.Reached = 30 }, false, false},
		{"admitted", rejected, func(s *Score) { s.Stage, s.Failed = Admitted, 1 }, true, true},
		{"a new complaint", ready, func(s *Score) { s.Troubled, s.Reached = true, 300 }, false, false},
		{"not ready any more", ready, func(s *Score) { s.State, s.Reached = coverage.NeverReady, 300 }, false, false},
		{"work that has only begun", silent, func(s *Score) { s.State, s.Reached = coverage.NeverReady, 300 }, true, true},
		{"only an error", silent, func(s *Score) { s.State, s.Reached = coverage.NeverReady, 110 }, false, false},
	} {
		s := test.old
		test.change(&s)
		if beats, replaces := s.Beats(test.old, minGain), s.Replaces(test.old); beats != test.beats || replaces != test.replaces {
			t.Errorf("%s: want beats = %v and replaces = %v, got %v and %v", test.name, test.beats, test.replaces, beats, replaces)
		}
	}
}

func TestScoresAreOrdered(t *testing.T) {
	ascending := []Score{
		{},
		{Stage: Exits},
		{Stage: Rejected, Reached: 500},
		{Stage: Admitted, Failed: 1, State: coverage.Ready, Reached: 400},
		{Stage: Admitted, State: coverage.NeverReady, Reached: 300},
		{Stage: Admitted, State: coverage.Ready, Troubled: true, Reached: 200},
		{Stage: Admitted, State: coverage.Ready, Reached: 100},
		{Stage: Admitted, State: coverage.Ready, Reached: 101},
	}
	for i, better := range ascending[1:] {
		if worse := ascending[i]; better.Compare(worse) <= 0 || worse.Compare(better) >= 0 {
			t.Errorf("want %+v after %+v", better, worse)
		}
	}
}
