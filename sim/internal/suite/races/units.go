package races

import (
	"cmp"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

// A unit holds tests that a round runs together or not at all: a Go test with its subtests, an Ordered container, or all
// parallel tests.
type unit struct {
	// tests includes the Go tests around them.
	tests []string
	// points is a measure of their cost.
	points int
	// credit grows with each round that wants the unit, which runs when the credit covers its points.
	credit int
}

// pointsPerRound is about as much work as the start of a test binary. A unit with more, such as a stress test, runs in
// fewer rounds, so that it does not slow the search of all others down.
const pointsPerRound = 50_000

// unitsOf returns the unit of each test of a reference run, by name.
func unitsOf(r *suite.SuiteResult, pointsOf func(*suite.TestRun) int) map[string]*unit {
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
	byKey := map[string]*unit{}
	byName := map[string]*unit{}
	for _, t := range r.Tests {
		if t.Kind == wire.SuiteNode || t.State == wire.Running {
			continue
		}
		key := cmp.Or(keys[t.Name], keys[topOf(t)], topOf(t))
		if byKey[key] == nil {
			byKey[key] = &unit{tests: slices.Clone(t.Parents)}
		}
		u := byKey[key]
		u.tests = append(u.tests, t.Name)
		u.points += pointsOf(t)
		byName[t.Name] = u
	}
	return byName
}

func syncPointsOf(t *suite.TestRun) int {
	if t.Sync == nil {
		return 0
	}
	return t.Sync.Points
}

// unitsFor returns the units of some subjects, each once. byName may be nil.
func unitsFor(subjects []*subject, byName map[string]*unit) (units []*unit) {
	isListed := map[*unit]bool{}
	for _, s := range subjects {
		if u := byName[s.name]; u != nil && !isListed[u] {
			isListed[u] = true
			units = append(units, u)
		}
	}
	return units
}

func testsIn(units []*unit) (tests []string) {
	for _, u := range units {
		tests = append(tests, u.tests...)
	}
	return tests
}

// narrow makes a round run only the units of the wanted subjects, and of those only the ones that are due. It returns the
// wanted subjects that run. At least one subject must be wanted.
func (all *rounds) narrow(r *round, isWanted func(*subject) bool) []*subject {
	wanted := all.subjectsThat(isWanted)
	if all.units == nil {
		return wanted
	}
	units := unitsFor(wanted, all.units)
	cheapest := slices.MinFunc(units, func(a, b *unit) int { return a.points - b.points })
	isDue := map[*unit]bool{}
	r.plan.Tests = nil
	r.isNarrowed = true
	for _, u := range units {
		u.credit += max(pointsPerRound, cheapest.points)
		if u.credit >= u.points {
			u.credit = 0
			isDue[u] = true
			r.plan.Tests = append(r.plan.Tests, u.tests...)
		}
	}
	return slices.DeleteFunc(wanted, func(s *subject) bool { return !isDue[all.units[s.name]] })
}

// checkUnits makes every round run all tests if one that can stall fails without the others, because it builds on them.
func checkUnits(t *loop.T, s *search) {
	units := unitsFor(s.rounds.subjectsThat((*subject).canStall), s.rounds.units)
	units = slices.DeleteFunc(units, func(u *unit) bool { return u.points > pointsPerRound })
	distinct := map[*unit]bool{}
	for _, u := range s.rounds.units {
		distinct[u] = true
	}
	if len(units) == 0 || len(units) == len(distinct) {
		return
	}
	plan := &suite.FaultPlan{}
	plan.Tests = testsIn(units)
	r := s.runner.One(t, s.Suite.Case(s.Suite.Seed, plan))
	if r != nil && s.rounds.failsSubject(r) {
		s.rounds.units = nil
	}
}

// failsSubject reports whether a searched test has failed in a run.
func (all *rounds) failsSubject(run *suite.SuiteResult) bool {
	return slices.ContainsFunc(run.Tests, func(test *suite.TestRun) bool { return test.Failure != nil && all.isSubject(test.Name) })
}
