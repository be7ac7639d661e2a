package symptom

import (
	"context"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/probes"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// ViolationIn returns the violation in the run of a race's probe that stands for that race, or nil.
//
// Any violation of the same rule counts, because a fix that does not work may have changed the lines that the ID digests. So
// does a panic after the deletion, which keeps the other rules from being applied. Where the rules excuse a run, the symptom
// itself still counts.
func ViolationIn(s *suite.BuiltSuite, r *suite.SuiteResult, race *races.Race) *probes.RuleViolation {
	all := probes.Judge(r)
	hasID := func(v probes.RuleViolation) bool { return IdentifyViolation(s, v) == race.ID }
	hasRule := func(v probes.RuleViolation) bool {
		isOfOtherProbe := v.IsBeforeDeletion && race.Schedule.Probe.Action != wire.ProbeEnqueue
		return !isOfOtherProbe && (v.Rule == race.Verdict.Rule || v.Rule == probes.Panic)
	}
	for _, matches := range []func(probes.RuleViolation) bool{hasID, hasRule} {
		if i := slices.IndexFunc(all, matches); i >= 0 {
			return &all[i]
		}
	}
	return OfProbe(race).In(r, race.Schedule.Last().Name)
}

// OfProbe returns what the finding of a probe has shown.
func OfProbe(race *races.Race) probes.Symptom {
	return probes.Symptom{Rule: race.Verdict.Rule, Kind: race.Verdict.Kind, Line: race.Cause}
}

// seekingViolation returns a runner in whose results the probed test fails where the run violates the rule of a race, and
// has passed if its probe has ended without that. Replays and timelines then treat a violation like any failure.
func seekingViolation(run suite.CaseRunner, s *suite.BuiltSuite, race *races.Race) suite.CaseRunner {
	return func(ctx context.Context, c suite.Invocation) (*suite.SuiteResult, error) {
		r, err := run(ctx, c)
		if err != nil || r.Probe == nil {
			return r, err
		}
		test := r.Test(c.Plan.Until)
		if test == nil || test.State == wire.Skipped {
			return r, nil
		}
		if v := ViolationIn(s, r, race); v != nil {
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

// ViolatedBy returns the finding that a result of seekingViolation shows, or nil if the run violates nothing.
func ViolatedBy(s *suite.BuiltSuite, saved *races.Race, schedule races.Schedule, result *suite.SuiteResult) *races.Race {
	if result.Probe == nil || result.Probe.Violating == nil {
		return nil
	}
	run := result.Probe.Violating
	return RaceOfViolation(s, schedule, run, *ViolationIn(s, run, saved))
}
