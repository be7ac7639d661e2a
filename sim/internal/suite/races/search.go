package races

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/run/capability"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

// Options are the settings of a search.
type Options struct {
	Run  CaseRunner
	Jobs int
	// Budget is the number of rounds for each suite, in all shards together. With 0, only the context ends the search.
	Budget int
	// Shard, from 1 to Shards, selects a part of the rounds. Both are 0 for all rounds.
	Shard, Shards int
	// Goal, if set, replaces the filters of the suite.
	Goal *ReportedFailure
	// Found, if set, is called for each new race.
	Found func(*BuiltSuite, *Race)
}

// Search searches suites side by side, and returns a report for each. ctx carries the stages of package stop.
func Search(ctx context.Context, suites []*BuiltSuite, o Options) ([]*SuiteReport, error) {
	var searches []*search
	err := (&loop.Loop{Jobs: o.Jobs}).Do(ctx, func(t *loop.T) {
		for _, s := range suites {
			one := newSearch(s, o)
			searches = append(searches, one)
			if len(suites) > 1 {
				one.roundsPerTurn = sharedRoundsPerTurn
			}
			t.Spawn(loop.SuiteRound, one.explore)
		}
	})
	reports := make([]*SuiteReport, len(searches))
	for i, s := range searches {
		reports[i] = s.conclude()
	}
	return reports, err
}

// sharedRoundsPerTurn is how many rounds a suite runs before the suite that has cost least gets its turn.
const sharedRoundsPerTurn = 2

// A search is the state that the tasks of one suite share.
type search struct {
	SuiteReport
	options       Options
	runner        *SuiteRunner
	rounds        rounds
	roundsPerTurn int
	rivals        parallelCompany
	repeater      *repeater
	// cost is that of all rounds so far.
	cost int
	// isUnvaried holds SuiteReport.Unvaried, and the parents of subtests that have nothing to vary themselves.
	isUnvaried map[string]bool
	// missing holds the capabilities that the search runs without.
	missing capability.MissingSet
	backlog
}

func newSearch(s *BuiltSuite, o Options) *search {
	return &search{
		SuiteReport:   SuiteReport{Suite: s},
		options:       o,
		runner:        NewRunner(s, o.Run),
		roundsPerTurn: math.MaxInt,
		isUnvaried:    map[string]bool{},
		rounds:        rounds{seed: s.Seed, uses: map[string]int{}, stalls: newStallRounds()},
		backlog:       backlog{analysed: map[string]int{}, explained: map[string]*Race{}, finished: map[failureSort]int{}, prerequisites: prerequisiteCounts{}},
	}
}

// explore is the task that makes the reference run and the rounds.
func (s *search) explore(t *loop.T) {
	canSearch := s.prepare(t)
	if !canSearch {
		return
	}
	for !t.Stopped() && s.hasBudget() {
		t.Reorder(loop.SuiteRound.InTurn(s.cost))
		if s.rounds.isShortlistDue() {
			s.checkShortlist(t)
		}
		if s.repeater.isCheckDue(s.rounds.dealt) {
			s.repeater.check(t)
		}
		var asked []batch
		cases := func(yield func(loop.Case) bool) {
			for b := range s.repeater.batchesOfTurn {
				asked = append(asked, b)
				if !yield(s.repeater.caseOf(t, b)) {
					return
				}
			}
		}
		for _, result := range t.Each(cases) {
			s.repeater.examine(t, asked[0], result)
			asked = asked[1:]
			s.awaitAnalysts(t)
		}
	}
}

func (s *search) hasBudget() bool { return s.options.Budget == 0 || s.rounds.dealt < s.options.Budget }

// prepare makes the reference run, and reports whether any test can be searched.
func (s *search) prepare(t *loop.T) bool {
	r := s.withoutFatalTests(t, s.reference(t))
	if r == nil {
		s.NoVerdict = "the search ended before the run without faults did: select fewer tests, or allow more time"
		return false
	}
	if missing := MissingForSearch(r); missing != nil {
		s.NoVerdict = missing.Explain()
		return false
	}
	s.missing = r.Missing
	if !r.HasVerdict() {
		s.runner.AccountFor(r)
		s.NoVerdict = "the run without faults got stuck: " + r.Detail
		return false
	}
	s.Kubernetes = r.AllKubernetes()
	s.Specs = slices.Concat(r.Order...)
	s.runner.BoundBy(r)
	noteAdvice(s, s.referenceRound(), r)
	for _, test := range r.Tests {
		if test.FailedAttempt != nil {
			s.Retried = append(s.Retried, failedOf(test.FailedAttempt, ""))
		}
		if test.Failure != nil {
			s.noteBroken(t, r, test)
		}
	}
	s.chooseSubjects(r)
	s.fileDataRaces(t, s.referenceRound(), r)
	failsOutsideTests := r.ExitCode != 0 && len(s.Broken) == 0
	if r.Ending != suite.Finished || failsOutsideTests {
		s.NoVerdict = fmt.Sprintf("the run without faults has failed outside its tests or ended early, with exit code %d: run vmreplay test without a search to see why", r.ExitCode)
		if needs := suite.OutsideNeeds(r.Remarks); needs != "" {
			s.NoVerdict += "; " + needs
		}
		return false
	}
	if missing := r.NeverStarted(); missing != nil && len(s.Broken) == 0 {
		s.NoVerdict = fmt.Sprintf("the run without faults has ended before %q started: check that TestMain calls m.Run", missing[0].Name)
		return false
	}
	s.repeater = newRepeater(s, r)
	if g := s.options.Goal; g != nil {
		s.rivals = s.surveyRivals(t, r)
		spawnSlowSearch(t, s, r)
		s.rounds.company = g.company(r.Order, s.Suite.Seed)
		return s.rounds.isSubject(g.test())
	}
	checkUnits(t, s)
	spawnProbes(t, s, r)
	return len(s.rounds.subjects) > 0
}

func (s *search) referenceRound() round { return round{seed: s.Suite.Seed, plan: &suite.FaultPlan{}} }

// noteBroken reports a test that has failed in the reference run.
func (s *search) noteBroken(t *loop.T, r *suite.SuiteResult, test *suite.TestRun) {
	if test.Kind != wire.SuiteNode && !test.HasSpecs && len(s.Broken) < maxUnprovoked {
		found := newSuspect(s.referenceRound(), r, test, len(s.Broken) > 0)
		t.Spawn(loop.UnprovokedSuspect, func(t *loop.T) { s.settleUnprovoked(t, found) })
	}
	s.Broken = append(s.Broken, failedOf(test, suite.OutsideNeeds(r.RemarksOn(test.Test))))
}

// chooseSubjects surveys the tests that have passed in the reference run.
func (s *search) chooseSubjects(r *suite.SuiteResult) {
	hasGoal := s.options.Goal != nil
	tests := treeOf(r)
	hasSubtests := map[string]bool{}
	hasDay := map[wire.StackLine]bool{}
	for _, test := range r.Tests {
		for _, parent := range test.Parents {
			hasSubtests[parent] = true
		}
	}
	for _, test := range r.Tests {
		passesAtOnce := test.State == wire.Passed && test.Failure == nil && test.FailedAttempt == nil
		isParent := test.State == wire.Failed && test.Failure == nil // only a subtest has failed
		isSound := passesAtOnce || isParent
		if test.Kind == wire.SuiteNode || test.HasSpecs || r.Test(test.Name) != test || !isSound {
			continue
		}
		one := &subject{name: test.Name, parents: test.Parents, survey: surveyOf(test, !hasGoal), stalls: stallSurveyOf(test, r)}
		one.parallelTest = tests.innermostParallel(test.Name)
		one.untried = one.trials()
		one.clock = clockTrialsOf(test, hasDay)
		canVary := r.Operations > 0 || one.canStall() || one.hasClockTrials() || dependsOnChance(test)
		if !hasGoal && !canVary {
			s.isUnvaried[test.Name] = true
			if !hasSubtests[test.Name] {
				s.Unvaried = append(s.Unvaried, test.Name) // a parent counts through its subtests
			}
			continue
		}
		s.rounds.subjects = append(s.rounds.subjects, one)
		s.Trials += len(one.untried)
		s.ClockTrials += len(one.clock)
		if one.canStall() {
			s.StallTrials += len(one.stalls.untried)
		}
	}
	s.OnlyParents = r.Counts.SelectedTests+r.Counts.SelectedSpecs == 0
	s.rounds.hasSpecs = len(r.Order) > 0
	switch {
	case hasGoal:
	case r.Operations == 0 && !s.rounds.anySubject((*subject).hasRequests):
		s.rounds.units = unitsOf(r, syncPointsOf)
	default:
		s.rounds.shortlist = shortlistOf(r)
	}
}

// dependsOnChance reports whether another seed may change a test: it draws a number or an order, or its place among the
// other tests is drawn.
func dependsOnChance(test *suite.TestRun) bool {
	return test.Sync == nil || test.Sync.Draws || test.Sync.IsParallel || test.Kind == wire.Spec
}

// reference runs the selected tests without faults. A goal's spec that fails alone gets the earlier specs of its Ordered container.
func (s *search) reference(t *loop.T) *suite.SuiteResult {
	run := func(tests []string) *suite.SuiteResult {
		s.rounds.tests = tests
		settings := wire.SearchSettings{Tests: tests, SurveysStalls: true, ReportsPlan: tests == nil}
		return s.runner.One(t, s.Suite.Case(s.Suite.Seed, &suite.FaultPlan{SearchSettings: settings, KeepsPassed: true}))
	}
	g := s.options.Goal
	if g == nil {
		return run(nil)
	}
	r := withFailedAttempts(run(g.Tests)) // the log may show any attempt
	if r == nil {
		return nil
	}
	if _, earlier := g.position(r.Order); len(earlier) > 0 && cmp.Or(r.Test(g.test()), new(suite.TestRun)).Failure != nil {
		return withFailedAttempts(run(g.after(earlier)))
	}
	return r
}

// withFailedAttempts returns a copy of a run, which may be nil, in which each spec that Ginkgo has repeated has its first failure.
func withFailedAttempts(r *suite.SuiteResult) *suite.SuiteResult {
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

func (all *rounds) isSubject(name string) bool {
	return slices.ContainsFunc(all.subjects, func(one *subject) bool { return one.name == name })
}

// examine counts the trials of a round, and passes its failures on to the analysts.
func (s *search) examine(t *loop.T, of round, r *suite.SuiteResult) {
	noteAdvice(s, of, r)
	if !r.HasVerdict() {
		s.noteStuck(&of, r)
	}
	s.fileDataRaces(t, of, r)
	r = withFailedAttempts(r)
	followsFailure, dealt := of.isRest, len(of.covers)
	var lastFailure wire.StackLine
	for _, test := range r.Tests {
		failsUnvaried := test.Failure != nil && s.isUnvaried[test.Name] // as after a stall in its parent
		if !s.rounds.isSubject(test.Name) && !failsUnvaried {
			isSetUp := test.Kind == wire.SuiteNode || test.HasSpecs
			if isSetUp && test.Failure != nil && !slices.ContainsFunc(s.Broken, func(f Failed) bool { return f.Test == test.Test }) {
				s.Excused = withFailed(s.Excused, failedOf(test, "the set-up and the clean-up of a suite are not searched"))
			}
			continue
		}
		if !failsUnvaried && !slices.Contains(s.Searched, test.Name) {
			s.Searched = append(s.Searched, test.Name)
		}
		s.countTrials(of.kind, of.covers[test.Name])
		delete(of.covers, test.Name)
		if test.Failure != nil {
			found := newSuspect(of, r, test, followsFailure)
			found.earlierFailure = lastFailure
			s.file(t, found)
			followsFailure = true
			lastFailure = test.Failure.Place
		}
	}
	if left := len(of.covers); left > 0 && left < dealt {
		s.awaitAnalysts(t)
		rest := s.rounds.rest(of, r.Order)
		if r := s.runner.ResultOf(t, t.One(s.caseOfRound(t, rest))); r != nil {
			s.examine(t, rest, r)
		}
	}
}

func (s *search) countTrials(kind roundKind, count int) {
	switch kind {
	case ofStalls:
		s.StallsTried += count
	case ofClock:
		s.ClocksTried += count
	default:
		s.Tried += count
	}
}

// conclude completes the report when all tasks have ended.
func (s *search) conclude() *SuiteReport {
	listUnsettled(s)
	s.Abandoned = s.runner.Abandoned()
	s.RoundsLeft = roundsLeft(s)
	isExplained := func(f Failed) bool { return s.explained[siteOf(f.Test, &f.Failure)] != nil }
	s.Unsettled = slices.DeleteFunc(s.Unsettled, isExplained)
	s.Unrepeatable = slices.DeleteFunc(s.Unrepeatable, isExplained)
	s.Excused = slices.DeleteFunc(s.Excused, isExplained)
	slices.SortFunc(s.Races, Compare)
	s.accountForMissing()
	if s.options.Goal == nil { // another failure at the same line must not displace the reported one
		s.listOnce()
	}
	return &s.SuiteReport
}
