package search

import (
	"regexp"

	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// withinFocus narrows a search for a few specs to the Go test that runs them, and returns the new reference run. Ginkgo's focus
// does not filter Go tests, so hundreds of unit tests in the same package would otherwise take the time that is meant for one
// spec. A budget counts schedules and not time, so a search with one keeps those tests.
//
// r is returned as it is if the search is not of that sort, or if r is nil because the search has ended.
func (runs referenceRuns) withinFocus(t *loop.T, r *suite.SuiteResult) *suite.SuiteResult {
	s := runs.search
	args := s.Suite.Args
	hasFocus := args.Value("ginkgo.focus") != "" || args.Value("ginkgo.focus-file") != ""
	isOnlyFocus := hasFocus && args.Value("test.run") == "" && s.options.Goal == nil
	if r == nil || !isOnlyFocus || s.options.Budget > 0 || !r.Passed() || len(r.DataRaces) > 0 {
		return r
	}
	var runners []string
	specs, others := 0, 0
	for _, test := range r.Tests {
		switch {
		case test.Kind == wire.Spec && test.State != wire.Skipped:
			specs++
			runners = test.Parents
		case test.Kind == wire.GoTest && !test.HasSpecs && len(test.Parents) == 0:
			others++
		}
	}
	if specs > maxFocused || len(runners) == 0 || others == 0 {
		return r
	}
	narrowed := *s.Suite
	narrowed.Args = args.With("test.run", "^"+regexp.QuoteMeta(runners[0])+"$")
	s.Suite = &narrowed
	s.runner.Suite = &narrowed
	alone := runs.reference(t)
	if alone == nil || !alone.Passed() || alone.Counts.SelectedSpecs < r.Counts.SelectedSpecs { // the specs build on a Go test
		s.Suite = s.given
		s.runner.Suite = s.given
		return r
	}
	s.Unfocused = others
	return alone
}
