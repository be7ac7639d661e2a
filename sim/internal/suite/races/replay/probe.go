package replay

import (
	"cmp"

	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/search/similar"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/probes"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/symptom"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// violating returns the replay of a probe that shows a finding.
func (r Replayed) violating(outcome similar.ReplayStatus, found *races.Race) Replayed {
	r.Violation = found
	return r.failing(outcome, found.Schedule, &found.Failure)
}

// judgeSavedProbe completes the replay of a probe. result comes from symptom.seekingViolation.
func judgeSavedProbe(t *loop.T, s *replayer, r Replayed, result *suite.SuiteResult) Replayed {
	saved := r.Race.Schedule
	name := saved.Last().Name
	failure := result.Test(name).Failure
	why := probes.WhyNotProbed(result, name)
	found := symptom.ViolatedBy(s.runner.Suite, r.Race, saved, result)
	switch {
	case found != nil:
		return r.violating(similar.Fails, found)
	case why == probes.FailsAlone:
		return r.failing(similar.FailsAnyway, saved, failure)
	case why == probes.GotStuck:
		r.Outcome = similar.Inconclusive
	case why != probes.Probed:
		r.Outcome = similar.Untested
		r.NotProbed = cmp.Or(result.Probe.Obstacle, string(why))
	case saved.Probe.Action == wire.ProbeEnqueue && len(result.Probe.Panics) > 0: // a reconcile that panics makes no late write
		r.Outcome = similar.Untested
		r.NotProbed = "the controller panics"
	default:
		return judgeOtherTargets(t, s, r, result)
	}
	return r
}

// judgeOtherTargets completes the replay of a probe that has found nothing wrong. The saved number means another object
// once the code creates its objects in another order, so the probe is repeated for the other objects of the kind. Those
// may have mistakes of their own, so only the saved ID counts, unless the saved probe could not have shown its symptom.
func judgeOtherTargets(t *loop.T, s *replayer, r Replayed, ofSaved *suite.SuiteResult) Replayed {
	sought := symptom.OfProbe(r.Race)
	hasMoved := !sought.IsTestedBy(ofSaved)
	isTested := !hasMoved
	for _, target := range probes.OtherTargets(ofSaved) {
		near := r.Race.Schedule
		near.Probe = new(*near.Probe)
		near.Probe.Target = target
		result := s.runner.One(t, s.runner.Suite.Case(near.Seed, near.Plan()))
		if result == nil {
			return r
		}
		found := symptom.ViolatedBy(s.runner.Suite, r.Race, near, result)
		countsInstead := found != nil && hasMoved && found.Verdict.Rule == sought.Rule
		isSaved := found != nil && found.ID == r.Race.ID
		if isSaved || countsInstead {
			return r.violating(similar.FailsNearby, found)
		}
		why := probes.WhyNotProbed(result, near.Last().Name)
		if why == probes.GotStuck {
			return r
		}
		if why == probes.Probed && sought.IsTestedBy(result) {
			isTested = true
		}
	}
	if !isTested {
		r.Outcome = similar.Untested
		r.NotProbed = "the controllers no longer create a " + r.Race.Schedule.Probe.Target.Kind + " that the probe can delete"
		return r
	}
	r.Outcome = similar.Passes
	return r
}
