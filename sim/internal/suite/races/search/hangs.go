package search

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// withoutFatalTests reports the tests that hang or crash in the reference run, and repeats that run without them, so that
// the later tests are searched too. r and the result are nil if the search has ended.
func (s *suiteSearch) withoutFatalTests(t *loop.T, r *suite.SuiteResult) *suite.SuiteResult {
	cannotSkip := func(test *suite.TestRun) bool {
		// A goroutine that an earlier test has left behind would crash during each following test in turn.
		crashesAgain := slices.ContainsFunc(s.Broken, func(f races.Failed) bool { return f.Failure.IsCrash && analysis.SameFailure(test.Failure, &f.Failure) })
		return crashesAgain || test.Kind == wire.SuiteNode || test.HasSpecs || slices.Contains(s.runner.Fatal, test.Name)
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
