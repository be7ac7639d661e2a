package search

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine/capability"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/analysis"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/memory"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// Options are the settings of a search.
type Options struct {
	Run  suite.CaseRunner
	Jobs int
	// Budget is the number of rounds for each suite, in all shards together. With 0, only the context ends the search.
	Budget int
	// Shard, from 1 to Shards, selects a part of the rounds, or with Memories a part of the trials. Both are 0 for all.
	Shard, Shards int
	// Memories holds what earlier searches of each suite have tried, and gains what this one tries. It is nil for a search
	// that must be repeatable.
	Memories map[*suite.BuiltSuite]*memory.SearchMemory
	// Deadline, if set, is when the context ends. A test that takes half of the time until then is set aside.
	Deadline time.Time
	// Probes adds the probes. The planned ones run before the planned trials.
	Probes bool
	// Goal, if set, replaces the filters of the suite.
	Goal *races.ReportedFailure
	// Changes, if not nil, has an entry for each suite. The search then runs the plan of that change, and ends. Its Memories say
	// only which trials earlier commands have run for the same change, and its shards divide the rounds.
	Changes map[*suite.BuiltSuite]*races.Change
	// Progress, if set, is called when a change's plan is made, and after each of its rounds.
	Progress func(*suite.BuiltSuite, PlanStatus)
	// Bases may have a filter for a suite, which is asked before any failure of a round is analysed. One run of the base answers
	// for a whole round, whereas the analysis of one failure needs dozens of runs.
	Bases map[*suite.BuiltSuite]races.BaseFilter
	// KeepsFailures fills races.SuiteReport.Failures.
	KeepsFailures bool
	// Found, if set, is called for each new race.
	Found func(*suite.BuiltSuite, *races.Race)
}

func (o Options) dividesRounds() bool {
	dividesTrials := o.Memories != nil && o.Changes == nil
	return o.Shards > 0 && !dividesTrials
}

// isOwn reports whether a round belongs to the shard.
func (o Options) isOwn(r planning.SearchRound) bool {
	return !o.dividesRounds() || (r.Number-1)%o.Shards == o.Shard-1
}

// Run searches suites side by side, and returns a report for each. ctx carries the stages of package stop.
func Run(ctx context.Context, suites []*suite.BuiltSuite, o Options) ([]*races.SuiteReport, error) {
	var searches []*suiteSearch
	err := (&loop.Loop{Jobs: o.Jobs}).Do(ctx, func(t *loop.T) {
		for _, s := range suites {
			one := newSearch(s, o)
			one.plan = newChangePlan(one)
			if m := o.Memories[s]; m != nil && one.plan == nil {
				one.recall = newRecall(one, m)
			}
			searches = append(searches, one)
			if len(suites) > 1 {
				one.roundsPerTurn = sharedRoundsPerTurn
			}
			t.Spawn(loop.SuiteRound, one.explore)
		}
		for _, one := range searches {
			one.allSuites = searches
		}
	})
	reports := make([]*races.SuiteReport, len(searches))
	for i, s := range searches {
		reports[i] = s.conclude()
	}
	return reports, err
}

// sharedRoundsPerTurn is how many rounds a suite runs before the suite that has cost least gets its turn.
const sharedRoundsPerTurn = 2

// A suiteSearch is the state that the tasks of one suite share.
type suiteSearch struct {
	races.SuiteReport
	options   Options
	runner    *analysis.SuiteRunner
	knowledge *analysis.SuiteKnowledge
	rounds    *rounds
	// variedBy holds the names of the tests for which each kind has faults.
	variedBy      map[races.KindName]map[string]bool
	roundsPerTurn int
	rivals        parallelCompany
	repeater      *repeater
	// given is the suite with the user's own arguments. SuiteReport.Suite may have narrower ones until the search ends.
	given *suite.BuiltSuite
	// allSuites holds the searches that share the time, including this one. hasEnded reports that this one makes no more rounds.
	allSuites []*suiteSearch
	hasEnded  bool
	// cost is that of all rounds so far.
	cost int
	// isUnvaried holds races.SuiteReport.Unvaried, and the parents of subtests that have nothing to vary themselves.
	isUnvaried map[string]bool
	// isInReference holds the names of all tests of the run without faults.
	isInReference map[string]bool
	// missing holds the capabilities that the search runs without.
	missing capability.MissingSet
	// recall is nil in a search without a memory.
	recall *recall
	// plan is nil in a search without a change.
	plan *changePlan
	backlog
}

func newSearch(s *suite.BuiltSuite, o Options) *suiteSearch {
	return &suiteSearch{
		SuiteReport:   races.SuiteReport{Suite: s, Trials: map[races.KindName]races.TrialCount{}, Yields: map[races.KindName]races.KindYield{}},
		knowledge:     analysis.NewKnowledge(o.Goal),
		variedBy:      map[races.KindName]map[string]bool{},
		given:         s,
		options:       o,
		runner:        analysis.NewRunner(s, o.Run),
		roundsPerTurn: math.MaxInt,
		isUnvaried:    map[string]bool{},
		isInReference: map[string]bool{},
		rounds:        newRounds(&planning.SearchedSuite{Seed: s.Seed, Module: s.Module, MayFailWrites: o.Goal == nil}),
		backlog:       backlog{analysed: map[string]int{}, explained: map[string]*races.Race{}, finished: map[failureSort]int{}},
	}
}

// explore is the task that makes the reference run and the rounds.
func (s *suiteSearch) explore(t *loop.T) {
	defer func() { s.hasEnded = true }()
	canSearch := s.prepare(t)
	if !canSearch {
		return
	}
	for !t.Stopped() && s.hasRoundsLeft() {
		t.Reorder(loop.SuiteRound.InTurn(s.cost))
		if s.rounds.requests.IsShortlistDue(s.rounds.position()) {
			s.rounds.requests.CheckShortlist(t, s.runner)
		}
		if s.areSequelsDue() {
			s.rounds.releaseSequels()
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
			if s.plan != nil {
				s.plan.announce()
			}
			s.awaitAnalysts(t)
		}
	}
}

// hasRoundsLeft reports whether the search may deal another round.
func (s *suiteSearch) hasRoundsLeft() bool {
	if s.plan != nil && s.plan.isDealt() {
		return false
	}
	return s.options.Budget == 0 || s.rounds.dealt < s.options.Budget
}

// prepare makes the reference run, and reports whether any test can be searched.
func (s *suiteSearch) prepare(t *loop.T) bool {
	r := referenceRuns{s}.choose(t)
	if r == nil {
		s.NoVerdict = "the search ended before the run without faults did: select fewer tests, or allow more time"
		return false
	}
	if missing := races.MissingForSearch(r); missing != nil {
		s.NoVerdict = missing.Explain()
		return false
	}
	s.missing = r.Missing
	if !r.HasVerdict() {
		s.runner.AccountFor(r)
		s.NoVerdict = describeLostReference(r)
		return false
	}
	s.Kubernetes = r.AllKubernetes()
	s.Specs = slices.Concat(r.Order...)
	s.runner.BoundBy(r)
	noteAdvice(s, s.referenceRound(), r)
	s.noteOutcomes(t, r)
	surveyed := r
	if s.plan != nil {
		surveyed = s.plan.narrow(t, r)
	}
	s.chooseTests(surveyed)
	s.fileDataRaces(t, s.referenceRound(), r)
	failsOutsideTests := r.ExitCode != 0 && len(s.Broken) == 0
	if r.Ending != suite.Finished || failsOutsideTests {
		s.NoVerdict = fmt.Sprintf("the run without faults has failed outside its tests or ended early, with exit code %d: run vmreplay test without a search to see why", r.ExitCode)
		if needs := suite.OutsideNeeds(r.Remarks); needs != "" {
			s.NoVerdict += "; " + needs
		}
		return false
	}
	isSetAside := func(test wire.Test) bool { return slices.Contains(s.runner.Fatal, test.Name) }
	if missing := slices.DeleteFunc(r.NeverStarted(), isSetAside); len(missing) > 0 && len(s.Broken) == 0 {
		s.NoVerdict = fmt.Sprintf("the run without faults has ended before %q started: check that TestMain calls m.Run", missing[0].Name)
		return false
	}
	s.repeater = newRepeater(s, surveyed)
	spawnPredecessors(t, s, r)
	if g := s.options.Goal; g != nil {
		s.rivals = s.surveyRivals(t, r)
		spawnSlowSearch(t, s, r)
		s.rounds.company = earlierSpecsFor(g, r.Order, s.Suite.Seed)
		return s.rounds.IsSearched(g.TestName())
	}
	if s.plan != nil {
		s.plan.begin()
	}
	checkUnits(t, s)
	if s.recall != nil {
		s.recall.resume(t, r)
	}
	if s.options.Probes {
		spawnProbes(t, s, r)
	}
	return len(s.rounds.Tests) > 0
}

// noteOutcomes reports the tests of the reference run that were retried, have failed, or have no verdict.
func (s *suiteSearch) noteOutcomes(t *loop.T, r *suite.SuiteResult) {
	for _, test := range r.Tests {
		if test.FailedAttempt != nil {
			s.Retried = append(s.Retried, races.FailedOf(test.FailedAttempt, ""))
		}
		if test.Failure != nil {
			s.noteBroken(t, r, test)
		}
	}
	for _, test := range r.SkipsForLack() {
		denyVerdict(s, "%q skips itself after %s: %s", test.Name, r.LackOf(test), r.RemedyFor(test, s.Suite.NoCluster))
	}
	denyDoubtedPasses(s, r)
}

func (s *suiteSearch) referenceRound() planning.SearchRound {
	return planning.SearchRound{Seed: s.Suite.Seed, Plan: &suite.FaultPlan{}}
}

// noteBroken reports a test that has failed in the reference run.
func (s *suiteSearch) noteBroken(t *loop.T, r *suite.SuiteResult, test *suite.TestRun) {
	broken := races.FailedOf(test, suite.OutsideNeeds(r.RemarksOn(test.Test)))
	broken.IsolationDoubt = r.IsolationDoubt(test)
	if slices.Contains(r.NeedingNetwork(), test.Name) {
		s.NeedingNetwork = append(s.NeedingNetwork, test.Name)
	}
	if lack := r.LackOf(test.Test); lack != "" {
		broken.FollowsLack = true
		broken.Reason = cmp.Or(broken.Reason, lack) + "; " + r.RemedyFor(test.Test, s.Suite.NoCluster)
	}
	if len(s.TooSlow) > 0 && !broken.FollowsLack {
		broken.FollowsLack = true
		broken.Reason = fmt.Sprintf("it may build on %q, which was set aside", s.TooSlow[0].Name)
	}
	if test.Kind != wire.SuiteNode && !test.HasSpecs && !broken.FollowsLack && len(s.Broken) < maxUnprovoked {
		found := newSuspect(s.referenceRound(), r, test, len(s.Broken) > 0)
		t.Spawn(loop.UnprovokedSuspect, func(t *loop.T) { s.settleUnprovoked(t, found) })
	}
	s.knowledge.IsBroken[test.Test] = true
	s.Broken = append(s.Broken, broken)
}

// chooseTests surveys the tests that have passed in the reference run.
func (s *suiteSearch) chooseTests(r *suite.SuiteResult) {
	hasGoal := s.options.Goal != nil
	tests := runquery.TreeOf(r)
	hasSubtests := map[string]bool{}
	for _, test := range r.Tests {
		s.isInReference[test.Name] = true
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
		hasFaults := searchPlan{s}.addTest(test, r)
		canVary := hasFaults || dependsOnChance(test)
		if !hasGoal && !canVary {
			s.isUnvaried[test.Name] = true
			if !hasSubtests[test.Name] {
				s.Unvaried = append(s.Unvaried, test.Name) // a parent counts through its subtests
			}
			continue
		}
		s.knowledge.IsSearched[test.Name] = true
		s.rounds.Tests = append(s.rounds.Tests, &planning.SearchedTest{Name: test.Name, Parents: test.Parents, ParallelTest: tests.InnermostParallel(test.Name)})
	}
	isLeaf := func(test *planning.SearchedTest) bool { return !hasSubtests[test.Name] }
	s.rounds.hasOneTest = hasGoal || len(s.rounds.TestsThat(isLeaf)) == 1
	s.OnlyParents = r.Counts.SelectedTests+r.Counts.SelectedSpecs == 0
	s.rounds.HasSpecs = len(r.Order) > 0
	switch {
	case hasGoal:
	case r.Operations == 0 && !s.rounds.requests.HasRandomFaults():
		s.rounds.Units = planning.UnitsOf(r, planning.SyncPointsOf)
	default:
		s.rounds.requests.AllowShortlists(r)
	}
	searchPlan{s}.chooseTrials()
}

// dependsOnChance reports whether another seed may change a test: it draws a number or an order, or its place among the
// other tests is drawn.
func dependsOnChance(test *suite.TestRun) bool {
	return test.Sync == nil || test.Sync.Draws || test.Sync.IsParallel || test.Kind == wire.Spec
}

// examine counts the trials of a round, and passes its failures on to the analysts.
func (s *suiteSearch) examine(t *loop.T, of planning.SearchRound, r *suite.SuiteResult) {
	if s.plan != nil && len(of.Covers) == 0 {
		s.plan.noteTried(keysOfRound(of))
	}
	if hasBlockedSetUp(of, r) {
		s.fileDataRaces(t, of, r)
		searchPlan{s}.dismissTrials(of, r)
		return
	}
	analysePanics(t, s, noteAdvice(s, of, r), r)
	if !r.HasVerdict() {
		s.noteStuck(&of, r)
	}
	s.fileDataRaces(t, of, r)
	r = runquery.WithFailedAttempts(r)
	followsFailure := of.IsRest
	dealt := of.TrialCount()
	var lastFailure wire.StackLine
	var failedSetUps []*suite.TestRun
	var suspects []*suspect
	for _, test := range r.Tests {
		failsUnvaried := test.Failure != nil && s.dependsOnParent(test)
		if !s.rounds.IsSearched(test.Name) && !failsUnvaried {
			isSetUp := test.Kind == wire.SuiteNode || test.HasSpecs
			if isSetUp && test.Failure != nil && !slices.ContainsFunc(s.Broken, func(f races.Failed) bool { return f.Test == test.Test }) {
				failedSetUps = append(failedSetUps, test)
			}
			continue
		}
		if !failsUnvaried && !slices.Contains(s.Searched, test.Name) {
			s.Searched = append(s.Searched, test.Name)
		}
		if s.options.learnsFrom(of) && of.Covers[test.Name] != nil {
			s.rounds.requests.Observe(test)
		}
		searchPlan{s}.countTrials(of, test, r)
		if test.Failure != nil {
			found := newSuspect(of, r, test, followsFailure)
			found.earlierFailure = lastFailure
			suspects = append(suspects, found)
			followsFailure = true
			lastFailure = test.Failure.Place
		}
	}
	for _, found := range s.withoutInherited(of, suspects) {
		s.file(t, found)
	}
	examineOutsideTests(t, s, of, r, failedSetUps)
	endsAtSpareTrial := len(suspects) > 0 && !of.IsRest // the rest has no such trial
	mayGetFurther := of.TrialCount() < dealt || endsAtSpareTrial
	if len(of.Covers) > 0 && mayGetFurther {
		s.awaitAnalysts(t)
		rest := s.rounds.rest(of, r.Order)
		if r := s.runner.ResultOf(t, t.One(s.caseOfRound(t, rest))); r != nil {
			s.examine(t, rest, r)
		}
	}
}

// dependsOnParent reports whether a test has no faults of its own, but may fail after those of the tests around it. That
// includes a subtest that the run without faults has not started, such as one whose name holds a raced value.
func (s *suiteSearch) dependsOnParent(test *suite.TestRun) bool {
	isNew := test.Kind != wire.Spec && test.Kind != wire.SuiteNode && !s.isInReference[test.Name]
	return s.isUnvaried[test.Name] || isNew && slices.ContainsFunc(test.Parents, s.rounds.IsSearched)
}

// conclude completes the report when all tasks have ended.
func (s *suiteSearch) conclude() *races.SuiteReport {
	listUnsettled(s)
	s.Abandoned = s.runner.Abandoned()
	s.countYields()
	s.RoundsLeft = roundsLeft(s)
	isExplained := func(f races.Failed) bool { return s.explained[races.SiteOf(f.Test, &f.Failure)] != nil }
	s.Unsettled = slices.DeleteFunc(s.Unsettled, isExplained)
	s.Unrepeatable = slices.DeleteFunc(s.Unrepeatable, isExplained)
	s.Excused = slices.DeleteFunc(s.Excused, isExplained)
	slices.SortFunc(s.Races, races.Compare)
	s.accountForMissing()
	if s.options.Goal == nil { // another failure at the same line must not displace the reported one
		listOnce(&s.SuiteReport)
	}
	if s.recall != nil {
		s.recall.conclude()
	}
	if s.plan != nil {
		s.plan.conclude()
	}
	s.Suite = s.given
	return &s.SuiteReport
}
