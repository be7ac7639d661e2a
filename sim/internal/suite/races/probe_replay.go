package races

import (
	"cmp"
	"context"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/search/nearby"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
	"github.com/vmreplay/vmreplay/sim/internal/suite/probes"
)

// ViolationIn returns the violation in the run of a race's probe that stands for that race, or nil.
//
// Any violation of the same rule counts, because a fix that does not work may have changed the lines that the ID digests. So
// does a panic after the deletion, which keeps the other rules from being applied.
func (s *BuiltSuite) ViolationIn(r *suite.SuiteResult, race *Race) *probes.RuleViolation {
	all := probes.Judge(r)
	hasID := func(v probes.RuleViolation) bool { return s.identifyViolation(v) == race.ID }
	hasRule := func(v probes.RuleViolation) bool {
		isOfOtherProbe := v.IsBeforeDeletion && race.Schedule.Probe.Action != wire.ProbeEnqueue
		return !isOfOtherProbe && (v.Rule == race.Verdict.Rule || v.Rule == probes.Panic)
	}
	for _, matches := range []func(probes.RuleViolation) bool{hasID, hasRule} {
		if i := slices.IndexFunc(all, matches); i >= 0 {
			return &all[i]
		}
	}
	return nil
}

// seekingViolation returns a runner in whose results the probed test fails where the run violates the rule of a race, and
// has passed if its probe has ended without that. Replays and timelines then treat a violation like any failure.
func seekingViolation(run CaseRunner, s *BuiltSuite, race *Race) CaseRunner {
	return func(ctx context.Context, c suite.Invocation) (*suite.SuiteResult, error) {
		r, err := run(ctx, c)
		if err != nil || r.Probe == nil {
			return r, err
		}
		test := r.Test(c.Plan.Until)
		if test == nil || test.State == wire.Skipped {
			return r, nil
		}
		if v := s.ViolationIn(r, race); v != nil {
			r.Probe.Violating = withCopyOf(r, test)
			test.State = wire.Failed
			test.Failure = failureOfViolation(*v)
			test.End = v.At
			test.Operations = slices.DeleteFunc(test.Operations, func(o *suite.Operation) bool { return o.At > v.At })
		} else if test.State == wire.Running && test.Failure == nil && r.HasVerdict() {
			test.State = wire.Passed
			test.End = r.Elapsed
		}
		return r, nil
	}
}

// withCopyOf returns a copy of a result that later changes of one test do not affect.
func withCopyOf(r *suite.SuiteResult, test *suite.TestRun) *suite.SuiteResult {
	kept := *test
	kept.Operations = slices.Clone(test.Operations)
	replace := func(tests []*suite.TestRun) []*suite.TestRun {
		tests = slices.Clone(tests)
		if i := slices.Index(tests, test); i >= 0 {
			tests[i] = &kept
		}
		return tests
	}
	result := *r
	result.Tests = replace(r.Tests)
	result.EndedBy = replace(r.EndedBy)
	return &result
}

// violatedBy returns the finding that a result of seekingViolation shows, or nil if the run violates nothing.
func violatedBy(s *BuiltSuite, saved *Race, schedule Schedule, result *suite.SuiteResult) *Race {
	if result.Probe == nil || result.Probe.Violating == nil {
		return nil
	}
	run := result.Probe.Violating
	return raceOfViolation(s, schedule, run, *s.ViolationIn(run, saved))
}

// violating returns the replay of a probe that shows a finding.
func (r Replayed) violating(outcome nearby.ReplayStatus, found *Race) Replayed {
	r.Violation = found
	return r.failing(outcome, found.Schedule, &found.Failure)
}

// judgeSavedProbe completes the replay of a probe. result comes from seekingViolation.
func judgeSavedProbe(t *loop.T, s *search, r Replayed, result *suite.SuiteResult) Replayed {
	saved := r.Race.Schedule
	name := saved.Last().Name
	failure := result.Test(name).Failure
	why := probes.WhyNotProbed(result, name)
	found := violatedBy(s.Suite, r.Race, saved, result)
	switch {
	case found != nil:
		return r.violating(nearby.Fails, found)
	case why == probes.FailsAlone:
		return r.failing(nearby.FailsAnyway, saved, failure)
	case why != probes.Probed:
		r.Outcome = nearby.Untested
		r.NotProbed = cmp.Or(result.Probe.Obstacle, string(why))
	case saved.Probe.Action == wire.ProbeEnqueue && len(result.Probe.Panics) > 0: // a reconcile that panics makes no late write
		r.Outcome = nearby.Untested
		r.NotProbed = "the controller panics"
	default:
		return judgeOtherTargets(t, s, r, probes.OtherTargets(result))
	}
	return r
}

// judgeOtherTargets completes the replay of a probe that has found nothing wrong. The saved number means another object
// once the code creates its objects in another order, so the probe is repeated for the other objects of the kind. Those
// may have mistakes of their own, so only the saved ID counts.
func judgeOtherTargets(t *loop.T, s *search, r Replayed, targets []wire.ProbeTarget) Replayed {
	for _, target := range targets {
		similar := r.Race.Schedule
		similar.Probe = new(*similar.Probe)
		similar.Probe.Target = target
		result := s.runner.One(t, s.Suite.Case(similar.Seed, similar.Plan()))
		if result == nil {
			return r
		}
		found := violatedBy(s.Suite, r.Race, similar, result)
		if found != nil && found.ID == r.Race.ID {
			return r.violating(nearby.FailsNearby, found)
		}
	}
	r.Outcome = nearby.Passes
	return r
}
