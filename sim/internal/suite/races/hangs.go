package races

import (
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

const (
	// usualTimeout is the default of go test. A shorter one does not apply to a search, whose delays would use it up.
	usualTimeout = 10 * time.Minute
	// unlimitedTimeout replaces -timeout 0. It is the default of the ginkgo command, which passes that flag.
	unlimitedTimeout = time.Hour
	// timeForFaults is what a test gets on top, for delays and for the pauses of control runs.
	timeForFaults = 4 * patience
)

// timeout returns wire.SearchSettings.Timeout.
func (s *BuiltSuite) timeout() time.Duration {
	given, err := time.ParseDuration(s.Args.Value("test.timeout"))
	if err == nil && given <= 0 {
		given = unlimitedTimeout
	}
	return max(given, usualTimeout) + timeForFaults
}

// withoutFatalTests reports the tests that hang or crash in the reference run, and repeats that run without them, so that
// the later tests are searched too. r and the result are nil if the search has ended.
func (s *search) withoutFatalTests(t *loop.T, r *suite.SuiteResult) *suite.SuiteResult {
	cannotSkip := func(test *suite.TestRun) bool {
		// A goroutine that an earlier test has left behind would crash during each following test in turn.
		crashesAgain := slices.ContainsFunc(s.Broken, func(f Failed) bool { return f.Failure.IsCrash && sameFailure(test.Failure, &f.Failure) })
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
