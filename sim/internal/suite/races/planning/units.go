package planning

import (
	"cmp"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A TestUnit holds tests that a round runs together or not at all: a Go test with its subtests, an Ordered container, or all
// parallel tests.
type TestUnit struct {
	// Tests includes the Go tests around them, and any subtest that starts only after a fault.
	Tests []string
	// Points is a measure of their cost.
	Points int
	// credit grows with each round that wants the unit, which runs when the credit covers its points.
	credit int
}

// PointsPerRound is about as much work as the start of a test binary. A unit with more, such as a stress test, runs in
// fewer rounds, so that it does not slow the search of all others down.
const PointsPerRound = 50_000

// UnitsOf returns the unit of each test of a reference run, by name.
func UnitsOf(r *suite.SuiteResult, pointsOf func(*suite.TestRun) int) map[string]*TestUnit {
	const parallel = "(parallel)"
	topOf := func(t *suite.TestRun) string { return append(slices.Clip(t.Parents), t.Name)[0] }
	keys := map[string]string{}
	for _, group := range r.Order {
		for _, spec := range group {
			keys[spec] = group[0]
		}
	}
	for _, t := range r.Tests {
		if t.Sync != nil && t.Sync.IsParallel && len(t.Parents) == 0 {
			keys[t.Name] = parallel
		}
	}
	byKey := map[string]*TestUnit{}
	byName := map[string]*TestUnit{}
	for _, t := range r.Tests {
		if t.Kind == wire.SuiteNode || t.State == wire.Running {
			continue
		}
		key := cmp.Or(keys[t.Name], keys[topOf(t)], topOf(t))
		if byKey[key] == nil {
			byKey[key] = &TestUnit{Tests: slices.Clone(t.Parents)}
		}
		u := byKey[key]
		u.Tests = append(u.Tests, t.Name)
		if len(t.Parents) == 0 && t.Kind != wire.Spec && !t.HasSpecs {
			u.Tests = append(u.Tests, t.Name+wire.WithSubtests)
		}
		u.Points += pointsOf(t)
		byName[t.Name] = u
	}
	return byName
}

// SyncPointsOf counts the points at which the goroutines of a surveyed test have synchronized.
func SyncPointsOf(t *suite.TestRun) int {
	if t.Sync == nil {
		return 0
	}
	return t.Sync.Points
}

// UnitsFor returns the units of some tests, each once. byName may be nil.
func UnitsFor(subjects []*SearchedTest, byName map[string]*TestUnit) (units []*TestUnit) {
	isListed := map[*TestUnit]bool{}
	for _, s := range subjects {
		if u := byName[s.Name]; u != nil && !isListed[u] {
			isListed[u] = true
			units = append(units, u)
		}
	}
	return units
}

// TestsIn names the tests of some units.
func TestsIn(units []*TestUnit) (tests []string) {
	for _, u := range units {
		tests = append(tests, u.Tests...)
	}
	return tests
}

// Narrow makes a round run only the units of the wanted tests, and of those only the ones that are due. It returns the
// wanted tests that run. At least one test must be wanted.
func (all *SearchedSuite) Narrow(r *SearchRound, isWanted func(*SearchedTest) bool) []*SearchedTest {
	wanted := all.TestsThat(isWanted)
	if all.Units == nil {
		return wanted
	}
	units := UnitsFor(wanted, all.Units)
	cheapest := slices.MinFunc(units, func(a, b *TestUnit) int { return a.Points - b.Points })
	isDue := map[*TestUnit]bool{}
	r.Plan.Tests = nil
	r.IsNarrowed = true
	for _, u := range units {
		u.credit += max(PointsPerRound, cheapest.Points)
		if u.credit >= u.Points {
			u.credit = 0
			isDue[u] = true
			r.Plan.Tests = append(r.Plan.Tests, u.Tests...)
		}
	}
	return slices.DeleteFunc(wanted, func(s *SearchedTest) bool { return !isDue[all.Units[s.Name]] })
}

// FailsSearchedTest reports whether a searched test has failed in a run.
func (all *SearchedSuite) FailsSearchedTest(run *suite.SuiteResult) bool {
	return slices.ContainsFunc(run.Tests, func(test *suite.TestRun) bool { return test.Failure != nil && all.IsSearched(test.Name) })
}
