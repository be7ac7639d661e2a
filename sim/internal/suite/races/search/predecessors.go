package search

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// maxFocused is the most tests or specs that a focused search selects.
const maxFocused = 3

// A predecessorSearch runs the tests of a focused search after the tests that precede them in the whole suite. A test may fail
// only because of what its predecessor leaves behind, such as a terminating object, and the user's filter removes that cause.
type predecessorSearch struct {
	search *suiteSearch
	// selected names the tests of the reference run, and tests adds the predecessors to them.
	selected, tests []string
}

// spawnPredecessors starts that search beside the rounds, if the reference run r is of a few tests with a cluster.
func spawnPredecessors(t *loop.T, s *suiteSearch, r *suite.SuiteResult) {
	focused := focusedTests(r)
	hasFewTests := len(focused) > 0 && len(focused) <= maxFocused
	if r.Operations == 0 || !hasFewTests || !mayAddTests(s, r) || s.options.Shard > 1 {
		return
	}
	p := &predecessorSearch{search: s}
	for _, test := range r.Tests {
		if test.Kind != wire.SuiteNode && test.State != wire.Skipped {
			p.selected = append(p.selected, test.Name)
		}
	}
	declared := r.Declared
	order := r.Order
	t.Spawn(loop.FamiliarSuspect, func(t *loop.T) {
		isDue := p.awaitTurn(t, 1)
		if !isDue {
			return
		}
		if s.options.Goal != nil {
			declared = p.listGoTests(t)
		}
		p.tests = withPredecessors(p.selected, focused, declared, order)
		if len(p.tests) > len(p.selected) {
			p.explore(t)
		}
	})
}

// focusedTests names the specs that have run, or else the top-level Go tests.
func focusedTests(r *suite.SuiteResult) (names []string) {
	for _, test := range runquery.TestsThatRan(r) {
		isTopLevel := len(r.Order) == 0 && len(test.Parents) == 0
		if test.Kind == wire.Spec || isTopLevel {
			names = append(names, test.Name)
		}
	}
	return names
}

// mayAddTests reports whether the search has only picked some tests. A test that the user has excluded must never run, and
// the search for a reported spec has rounds with earlier specs.
func mayAddTests(s *suiteSearch, r *suite.SuiteResult) bool {
	isSet := func(flag string) bool { return s.Suite.Args.Value(flag) != "" }
	if slices.ContainsFunc([]string{"test.skip", "ginkgo.skip", "ginkgo.skip-file", "ginkgo.label-filter"}, isSet) {
		return false
	}
	if s.options.Goal != nil {
		return len(r.Order) == 0
	}
	if len(r.Order) > 0 {
		return isSet("ginkgo.focus") || isSet("ginkgo.focus-file")
	}
	return isSet("test.run")
}

// withPredecessors returns the selected tests and the predecessors of the focused ones, as wire.SearchSettings.Tests.
// declared lists all Go tests, and order is Ginkgo's. The first spec of a group follows the whole group before it.
func withPredecessors(selected, focused, declared []string, order [][]string) []string {
	tests := slices.Clone(selected)
	for i, name := range declared {
		if i > 0 && slices.Contains(focused, name) && !slices.Contains(selected, declared[i-1]) {
			tests = append(tests, declared[i-1]+wire.WithSubtests)
		}
	}
	for i, group := range order {
		for k, name := range group {
			own := slices.Index(tests, name)
			if own < 0 || !slices.Contains(focused, name) {
				continue
			}
			earlier := group[:k]
			if k == 0 && i > 0 {
				earlier = order[i-1]
			}
			missing := slices.DeleteFunc(slices.Clone(earlier), func(spec string) bool { return slices.Contains(tests, spec) })
			tests = slices.Insert(tests, own, missing...)
		}
	}
	return tests
}

// listGoTests returns suite.SuiteResult.Declared, which the reference run of a reported failure lacks.
func (p *predecessorSearch) listGoTests(t *loop.T) []string {
	s := p.search
	settings := wire.SearchSettings{Tests: []string{}, ReportsPlan: true}
	r := s.runner.One(t, s.Suite.Case(s.Suite.Seed, &suite.FaultPlan{SearchSettings: settings}))
	if r == nil {
		return nil
	}
	return r.Declared
}

// awaitTurn waits until the rounds have paid for the nth run, and reports whether they have. It waits only for counts of
// finished rounds, which do not depend on the number of jobs.
func (p *predecessorSearch) awaitTurn(t *loop.T, n int) bool {
	s := p.search
	isDue := t.Await(func() bool { return s.Rounds >= n*companyInterval && !s.isBehind() })
	return isDue && !t.Stopped()
}

// explore runs the tests without faults, then with late writes of the controllers, and then with late watch events.
func (p *predecessorSearch) explore(t *loop.T) {
	plain := p.try(t, nil)
	if plain == nil {
		return
	}
	for i, isLate := range []runquery.OperationMatcher{runquery.IsControllerWrite, runquery.IsEvent} {
		isDue := p.awaitTurn(t, i+2)
		if !isDue {
			return
		}
		p.try(t, p.lateCleanUp(plain, isLate))
	}
}

// lateCleanUp returns rules that delay some operations of the predecessors. In a selected test, they delay only those on
// objects that an earlier test has created. plain is the run without faults.
func (p *predecessorSearch) lateCleanUp(plain *suite.SuiteResult, isLate runquery.OperationMatcher) map[string]suite.Rule {
	rules := map[string]suite.Rule{}
	for _, test := range runquery.TestsThatRan(plain) {
		matches := isLate
		if slices.Contains(p.selected, test.Name) {
			matches = func(o *suite.Operation) bool { return o.Point.Object == suite.Leftover && isLate(o) }
		}
		limits := planning.LimitsOf(test.Waits)
		rules[test.Name] = limits.Restrain(runquery.Late(matches, limits.Long))
	}
	return rules
}

// try makes one run, and passes the first failure of a searched test on to the analysts. It returns nil if the run shows
// nothing, as after the failure of a predecessor. Such a failure is no finding, because the user has not selected that test.
func (p *predecessorSearch) try(t *loop.T, rules map[string]suite.Rule) *suite.SuiteResult {
	s := p.search
	of := planning.SearchRound{Number: s.Rounds, Seed: s.Suite.Seed, Plan: &suite.FaultPlan{Rules: rules}}
	of.Plan.Tests = p.tests
	run := s.runner.One
	if rules == nil {
		run = s.runner.Reference
	}
	r := run(t, s.Suite.Case(of.Seed, of.Plan))
	if r == nil {
		return nil
	}
	if !r.HasVerdict() {
		if !slices.ContainsFunc(r.Unfinished, p.isSubject) {
			s.runner.AccountFor(r) // the verdict does not depend on a predecessor
		}
		return nil
	}
	r = runquery.WithFailedAttempts(r)
	for _, test := range runquery.TestsThatRan(r) {
		if !slices.Contains(p.selected, test.Name) {
			s.knowledge.IsSearched[test.Name] = true // shrinking then rejects a schedule in which the predecessor fails
		}
	}
	i := slices.IndexFunc(r.Tests, func(test *suite.TestRun) bool { return test.Failure != nil && !s.knowledge.IsBroken[test.Test] })
	if i < 0 {
		return r
	}
	failed := r.Tests[i]
	if !p.isSubject(failed.Test) {
		return nil
	}
	isNew := s.explained[races.SiteOf(failed.Test, failed.Failure)] == nil
	if isNew && failed.Failure.DataRace == nil {
		s.file(t, newSuspect(of, r, failed, false))
	}
	return r
}

func (p *predecessorSearch) isSubject(test wire.Test) bool {
	return p.search.rounds.IsSearched(test.Name)
}
