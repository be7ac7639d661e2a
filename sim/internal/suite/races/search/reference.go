package search

import (
	"cmp"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
	"github.com/vmreplay/vmreplay/sim/internal/suite/realclock"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// referenceRuns makes the runs without faults from which a search learns which tests it can search.
type referenceRuns struct{ search *suiteSearch }

// choose returns the reference run, or nil if the search has ended.
func (runs referenceRuns) choose(t *loop.T) *suite.SuiteResult {
	r := runs.withinFocus(t, runs.withoutFatalTests(t, runs.reference(t)))
	if r != nil {
		runs.search.ReadVariables = r.ReadVariables
	}
	return r
}

// reference runs the selected tests without faults. A goal's spec that fails alone gets the earlier specs of its Ordered container.
func (runs referenceRuns) reference(t *loop.T) *suite.SuiteResult {
	s := runs.search
	run := func(tests []string) *suite.SuiteResult {
		s.rounds.tests = tests
		settings := wire.SearchSettings{Tests: tests, SurveysStalls: true, ReportsPlan: tests == nil}
		return runs.withoutSlowTests(t, suite.FaultPlan{SearchSettings: settings, KeepsPassed: true})
	}
	g := s.options.Goal
	if g == nil {
		return run(nil)
	}
	r := runquery.WithFailedAttempts(run(g.Tests)) // the log may show any attempt
	if r == nil {
		return nil
	}
	if _, earlier := positionOfGoal(g, r.Order); len(earlier) > 0 && cmp.Or(r.Test(g.TestName()), new(suite.TestRun)).Failure != nil {
		return runquery.WithFailedAttempts(run(testsAfter(g, earlier)))
	}
	return r
}

// minTestTime spares the tests of a search with very little time from being called slow.
const minTestTime = 2 * time.Second

// withoutSlowTests makes a run without faults. A test that takes half of the remaining time would leave none for a round,
// so the run is repeated without that test. The result is nil if the search has ended.
func (runs referenceRuns) withoutSlowTests(t *loop.T, plan suite.FaultPlan) *suite.SuiteResult {
	s := runs.search
	for {
		attempt := plan
		if !s.options.Deadline.IsZero() {
			attempt.MaxTestTime = max(time.Until(s.options.Deadline)/2, minTestTime)
		}
		c := s.Suite.Case(s.Suite.Seed, &attempt)
		c.Computing = wire.WatchesComputing
		r := s.runner.For(races.OfReference).One(t, c)
		if r == nil {
			return nil
		}
		if r.SlowTest == "" {
			runs.checkClock(t, c, r)
			return r
		}
		test := r.Test(r.SlowTest)
		if test == nil || !runs.canSkip(test) {
			return r
		}
		s.runner.AccountFor(r)
		s.runner.Fatal = append(s.runner.Fatal, test.Name)
		s.TooSlow = append(s.TooSlow, races.SlowTest{Name: test.Name, Detail: r.Detail})
	}
}

// checkClock makes the control runs of a plain run, so that the simulated clock neither breaks a test nor lets it pass. The
// loop does not count those runs, because their number depends on the machine, and a budget must give the same search on any.
func (runs referenceRuns) checkClock(t *loop.T, c suite.Invocation, r *suite.SuiteResult) {
	s := runs.search
	if s.options.Goal == nil { // the log of a goal has shown the failure on a real clock
		realclock.Check(t.Context(), s.options.Run, c, r, time.Now())
		realclock.CheckDate(t.Context(), s.options.Run, c, r, time.Now())
	}
}

func (runs referenceRuns) canSkip(test *suite.TestRun) bool {
	s := runs.search
	return test.Kind != wire.SuiteNode && !test.HasSpecs && !slices.Contains(s.runner.Fatal, test.Name)
}

// withoutFatalTests reports the tests that hang or crash in the reference run, and repeats that run without them, so that
// the later tests are searched too. r and the result are nil if the search has ended.
func (runs referenceRuns) withoutFatalTests(t *loop.T, r *suite.SuiteResult) *suite.SuiteResult {
	s := runs.search
	cannotSkip := func(test *suite.TestRun) bool {
		// A goroutine that an earlier test has left behind would crash during each following test in turn.
		crashesAgain := slices.ContainsFunc(s.Broken, func(f races.Failed) bool { return f.Failure.IsCrash && analysis.SameFailure(test.Failure, &f.Failure) })
		return crashesAgain || !runs.canSkip(test)
	}
	for r != nil && len(r.EndedBy) > 0 && !slices.ContainsFunc(r.EndedBy, cannotSkip) {
		for _, test := range r.EndedBy {
			s.runner.Fatal = append(s.runner.Fatal, test.Name)
			s.noteBroken(t, r, test)
		}
		s.fileDataRaces(t, s.referenceRound(), r)
		r = runs.reference(t)
	}
	return r
}

// describeLostReference says why a reference run has no verdict.
func describeLostReference(r *suite.SuiteResult) string {
	switch {
	case r.SlowTest != "":
		return "the run without faults is too slow: " + r.Detail + "; give --for more time"
	case r.Ending == suite.Abandoned:
		return "the run without faults has no verdict: " + r.Detail
	}
	return "the run without faults got stuck: " + r.Detail
}
