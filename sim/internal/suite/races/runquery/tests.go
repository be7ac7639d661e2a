package runquery

import (
	"cmp"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// TestsThatRan returns the specs and Go tests of a run with which a schedule can end.
func TestsThatRan(r *suite.SuiteResult) []*suite.TestRun {
	return slices.DeleteFunc(slices.Clone(r.Tests), func(t *suite.TestRun) bool {
		return t.Kind == wire.SuiteNode || t.HasSpecs || t.State == wire.Skipped
	})
}

// EntriesFor returns some tests of a run and the tests around them, with the faults that they have had.
func EntriesFor(some []*suite.TestRun, r *suite.SuiteResult) (entries []races.FaultedTest) {
	for _, t := range r.Tests {
		if slices.ContainsFunc(some, func(wanted *suite.TestRun) bool { return wanted == t || slices.Contains(wanted.Parents, t.Name) }) {
			entries = append(entries, races.FaultedTest{Name: t.Name, Faults: t.Faults})
		}
	}
	return entries
}

// FailsIn reports whether the test with a name has failed in a run.
func FailsIn(r *suite.SuiteResult, name string) bool {
	test := r.Test(name)
	return test != nil && test.Failure != nil
}

// GroupOf returns the specs of a spec's Ordered container, or else that spec alone. It returns nil for a Go test.
func GroupOf(name string, order [][]string) []string {
	if i := slices.IndexFunc(order, func(group []string) bool { return slices.Contains(group, name) }); i >= 0 {
		return slices.Clip(order[i])
	}
	return nil
}

// WithFailedAttempts returns a copy of a run, which may be nil, in which each spec that Ginkgo has repeated has its first failure.
func WithFailedAttempts(r *suite.SuiteResult) *suite.SuiteResult {
	if r == nil {
		return nil
	}
	first := *r
	first.Tests = nil
	for _, test := range r.Tests {
		first.Tests = append(first.Tests, cmp.Or(test.FailedAttempt, test))
	}
	return &first
}
