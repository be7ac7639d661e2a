package search

import (
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// minTestTime spares the tests of a search with very little time from being called slow.
const minTestTime = 2 * time.Second

// withoutSlowTests makes a run without faults. A test that takes half of the remaining time would leave none for a round,
// so the run is repeated without that test. The result is nil if the search has ended.
func (s *suiteSearch) withoutSlowTests(t *loop.T, plan suite.FaultPlan) *suite.SuiteResult {
	for {
		attempt := plan
		if !s.options.Deadline.IsZero() {
			attempt.MaxTestTime = max(time.Until(s.options.Deadline)/2, minTestTime)
		}
		r := s.runner.For(races.OfReference).One(t, s.Suite.Case(s.Suite.Seed, &attempt))
		if r == nil || r.SlowTest == "" {
			return r
		}
		test := r.Test(r.SlowTest)
		if test == nil || !s.canSkip(test) {
			return r
		}
		s.runner.AccountFor(r)
		s.runner.Fatal = append(s.runner.Fatal, test.Name)
		s.TooSlow = append(s.TooSlow, races.SlowTest{Name: test.Name, Detail: r.Detail})
	}
}

func (s *suiteSearch) canSkip(test *suite.TestRun) bool {
	return test.Kind != wire.SuiteNode && !test.HasSpecs && !slices.Contains(s.runner.Fatal, test.Name)
}

// withoutFatalTests reports the tests that hang or crash in the reference run, and repeats that run without them, so that
// the later tests are searched too. r and the result are nil if the search has ended.
func (s *suiteSearch) withoutFatalTests(t *loop.T, r *suite.SuiteResult) *suite.SuiteResult {
	cannotSkip := func(test *suite.TestRun) bool {
		// A goroutine that an earlier test has left behind would crash during each following test in turn.
		crashesAgain := slices.ContainsFunc(s.Broken, func(f races.Failed) bool { return f.Failure.IsCrash && analysis.SameFailure(test.Failure, &f.Failure) })
		return crashesAgain || !s.canSkip(test)
	}
	for r != nil && len(r.EndedBy) > 0 && !slices.ContainsFunc(r.EndedBy, cannotSkip) {
		for _, test := range r.EndedBy {
			s.runner.Fatal = append(s.runner.Fatal, test.Name)
			s.noteBroken(t, r, test)
		}
		s.fileDataRaces(t, s.referenceRound(), r)
		r = s.reference(t)
	}
	return r
}
