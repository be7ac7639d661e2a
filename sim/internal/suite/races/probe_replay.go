package races

import (
	"cmp"
	"context"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/search/nearby"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
	"github.com/vmreplay/vmreplay/sim/internal/suite/probes"
)

// ViolationIn returns the violation in the run of a race's probe that stands for that race, or nil.
//
// Any violation of the same rule counts, because a fix that does not work may have changed the lines that the ID digests. So
// does a panic, which keeps the other rules from being applied.
func (s *BuiltSuite) ViolationIn(r *suite.SuiteResult, race *Race) *probes.Violation {
	all := probes.Judge(r)
	hasID := func(v probes.Violation) bool { return s.identifyViolation(v) == race.ID }
	hasRule := func(v probes.Violation) bool {
		isOfOtherProbe := v.IsBeforeDeletion && race.Schedule.Probe.Action != wire.ProbeEnqueue
		return !isOfOtherProbe && (v.Rule == race.Verdict.Rule || v.Rule == probes.Panic)
	}
	for _, matches := range []func(probes.Violation) bool{hasID, hasRule} {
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
			r.Probe.IsViolated = true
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

// judgeSavedProbe completes the replay of a probe. result comes from seekingViolation.
func judgeSavedProbe(r Replayed, result *suite.SuiteResult) Replayed {
	saved := r.Race.Schedule
	name := saved.Last().Name
	failure := result.Test(name).Failure
	why := probes.WhyNotProbed(result, name)
	switch {
	case result.Probe.IsViolated:
		return r.failing(nearby.Fails, saved, failure)
	case why == probes.FailsAlone:
		return r.failing(nearby.FailsAnyway, saved, failure)
	case why != probes.Probed:
		r.Outcome = nearby.Untested
		r.NotProbed = cmp.Or(result.Probe.Obstacle, string(why))
	default:
		r.Outcome = nearby.Passes
	}
	return r
}
