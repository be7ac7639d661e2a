package guess

import (
	"cmp"

	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
)

// A Stage says how far the creation of a sample got before the operator could work on it.
type Stage int

// The stages, from the worst to the best.
const (
	// NoVerdict means that the scenario is invalid, or that its run hung.
	NoVerdict Stage = iota
	// Exits means that the operator ended before it read the sample's kind.
	Exits
	// Rejected means that the API server or a webhook refused one of the user's objects.
	Rejected
	// Admitted means that the user's objects were created.
	Admitted
)

// A Score says how far the operator got with a sample in one run. It decides every choice of preparation: objects,
// their content, flags, replies, samples and installations.
type Score struct {
	Stage Stage
	// Failed counts the failed checks, except those that a missing permission or CRD explains.
	Failed int
	// State says whether the sample became ready.
	State coverage.ObjectStage
	// Troubled reports that the operator complains about the sample.
	Troubled bool
	// Unanswered reports that the operator called a system which did not answer.
	Unanswered bool
	// Reached counts the statements of reconcile code that ran.
	Reached int
}

// Ready reports whether the sample became ready, as far as its status or its workloads tell.
func (s Score) Ready() bool { return s.Stage == Admitted && s.State.Exercised() }

// Healthy reports whether the sample is ready, no check fails, and the operator does not complain.
func (s Score) Healthy() bool { return s.Ready() && s.Failed == 0 && !s.Troubled }

// Compare orders scores by admission, failed checks, readiness, complaints and statements. The result is positive if
// s is better than other.
func (s Score) Compare(other Score) int {
	return cmp.Or(cmp.Compare(s.Stage, other.Stage), s.compareHealth(other), cmp.Compare(s.Reached, other.Reached))
}

func (s Score) compareHealth(other Score) int {
	return cmp.Or(
		cmp.Compare(other.Failed, s.Failed),
		compareFlags(s.State.Better(other.State), other.State.Better(s.State)),
		compareFlags(other.Troubled, s.Troubled),
	)
}

// compareFlags orders false before true.
func compareFlags(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return 1
	}
	return -1
}

// Beats reports whether a guess that turns the score old into s is worth keeping. A guess that makes the run no
// healthier must reach gain more statements.
func (s Score) Beats(old Score, gain int) bool {
	muchMore := s.Reached >= old.Reached+old.clearGain()
	switch health := s.compareHealth(old); {
	case s.Stage != Admitted || old.Stage != Admitted: // the code that words a rejection is no progress
		return s.Stage > old.Stage
	case 5*s.Reached < 4*old.Reached: // the guess has switched the operator off
		return false
	case old.State == coverage.Ready && s.State != coverage.Ready:
		return false
	case s.Failed > old.Failed: // the guess causes the failure, unless it has only led the operator to a missing answer
		return muchMore && s.Unanswered
	case health > 0:
		return true
	case health < 0 && old.Ready(): // the sample may have counted as ready only because the operator did so little
		return muchMore && old.State != coverage.Ready
	}
	return s.Reached >= old.Reached+gain
}

// clearGain returns how many more statements justify another sample or installation. A small gain is not enough,
// because saved files and baselines may have been made for the first choice.
func (s Score) clearGain() int { return s.Reached/2 + 1 }

// Replaces reports whether a sample or an installation with the score s should replace one with the score old.
func (s Score) Replaces(old Score) bool { return s.Beats(old, old.clearGain()) }
