package search

import (
	"slices"
	"strconv"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/kinds"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/memory"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// roundsOfChance is how many rounds of a change's plan have no trial, but another seed, another order and random faults. They run
// all tests, and guard against what no prediction has: a map's order, a generated name, and a test that disturbs a distant one.
const roundsOfChance = 4

// A changePlan makes a search run the trials that can meet a change, and end after them. It accounts for each round that is
// dealt, so that the report can say whether the whole plan has run.
type changePlan struct {
	search *suiteSearch
	change *races.Change
	// ledger holds the trials that earlier commands have run for the same change, and gains those of this one. It may be nil.
	ledger *memory.SearchMemory
	// isPlanned holds the keys of the plan's trials, and isPending those of the trials and random rounds that wait for their runs.
	isPlanned, isPending map[planning.TrialKey]bool
	// random counts the rounds without trials that the planner of requests has filled.
	random int
	// due counts the dealt rounds that this search has to run.
	due      int
	progress races.ChangePlanProgress
}

// newChangePlan returns nil for a search without a change.
func newChangePlan(s *suiteSearch) *changePlan {
	change := s.options.Changes[s.Suite]
	if change == nil {
		return nil
	}
	s.rounds.Changed = change.Lines
	s.rounds.onlyTrials = true
	return &changePlan{
		search: s, change: change, ledger: s.options.Memories[s.Suite],
		isPlanned: map[planning.TrialKey]bool{}, isPending: map[planning.TrialKey]bool{},
	}
}

// narrow finds the tests that can meet the change, and returns the run from which the trials are planned. If those tests are few
// and pass without the others, the rounds with trials run only them. whole is the run of all tests without faults.
func (p *changePlan) narrow(t *loop.T, whole *suite.SuiteResult) *suite.SuiteResult {
	s := p.search
	scope := planning.ScopeOf(p.change, whole)
	s.rounds.Scope = scope
	p.progress.Scope = scope.Describe(whole)
	if p.ledger != nil {
		p.ledger.Searches++
		p.ledger.NoteVariables(whole.ReadVariables)
	}
	tests := scope.InvolvedTests(whole)
	if tests == nil || !whole.Passed() || len(s.Retried) > 0 {
		return whole
	}
	plan := &suite.FaultPlan{SearchSettings: wire.SearchSettings{Tests: tests, SurveysStalls: true}, KeepsPassed: true}
	alone := runquery.WithFailedAttempts(s.runner.For(races.OfReference).One(t, s.Suite.Case(s.Suite.Seed, plan)))
	isLost := func(test *suite.TestRun) bool {
		again := alone.Test(test.Name)
		passesAgain := again != nil && again.State == wire.Passed && again.Failure == nil
		return scope.Involves(test.Name) && !passesAgain
	}
	if alone == nil || !alone.HasVerdict() || !alone.Passed() || slices.ContainsFunc(runquery.TestsThatRan(whole), isLost) {
		return whole
	}
	s.rounds.tests = tests
	for _, test := range runquery.TestsThatRan(whole) {
		s.isInReference[test.Name] = true
		if again := alone.Test(test.Name); again == nil || again.State == wire.Skipped {
			s.isUnvaried[test.Name] = true // its failure in a random round still counts
		}
	}
	return alone
}

// begin follows the planning of the last trial.
func (p *changePlan) begin() {
	for _, planner := range p.search.rounds.planners {
		planner.Offer(func(key planning.TrialKey) bool { return p.isPlanned[key] })
	}
	p.search.rounds.Scope.JoinNeighbours(p.search.rounds.Units)
	p.announce()
}

// roundsLeft estimates how many rounds have not been dealt.
func (p *changePlan) roundsLeft() int {
	all := p.search.rounds
	if len(all.Tests) == 0 {
		return 0
	}
	left := max(roundsOfChance-p.random, 0)
	for _, planner := range all.planners {
		left += planner.RoundsLeft()
	}
	return left
}

// isDealt reports whether no round is left to deal.
func (p *changePlan) isDealt() bool {
	all := p.search.rounds
	hasTrials := all.kindsThat(planning.Planner.HasTrials) != nil
	needsRandomRounds := len(all.Tests) > 0 && p.random < roundsOfChance
	return !hasTrials && !needsRandomRounds
}

// take completes a round that has just been dealt, and reports whether this search has to run it. isOwn is false for the round
// of another shard.
func (p *changePlan) take(r *planning.SearchRound, isOwn bool) (isDue bool) {
	if len(r.Covers) == 0 && r.Kind == kinds.Usual {
		p.random++
		r.Plan.Tests = nil
		r.IsNarrowed = false
		r.NeedsOwnProcess = r.NeedsOwnProcess || p.search.rounds.tests != nil
	}
	if !isOwn {
		return false
	}
	keys := keysOfRound(*r)
	if p.ledger != nil && runquery.HoldsForAll(keys, p.ledger.HasTriedWithCode) {
		searchPlan{p.search}.count(r.Kind, r.TrialCount())
		p.progress.TriedEarlier += r.TrialCount()
		return false
	}
	for _, key := range keys {
		p.isPending[key] = true
	}
	p.due++
	return true
}

// keysOfRound returns the keys of a round's trials, or a key for the round itself if it has none.
func keysOfRound(r planning.SearchRound) (keys []planning.TrialKey) {
	for _, ofTest := range r.Covers {
		keys = append(keys, ofTest...)
	}
	if keys == nil {
		keys = append(keys, planning.KeyMaker(r.Kind, "")(strconv.Itoa(r.Number)))
	}
	return keys
}

// noteTried records that some trials, or a round without trials, have run.
func (p *changePlan) noteTried(keys []planning.TrialKey) {
	for _, key := range keys {
		delete(p.isPending, key)
	}
	if p.ledger != nil {
		p.ledger.MarkTried(keys)
	}
}

// announce tells the caller of the search how far the plan has come.
func (p *changePlan) announce() {
	s := p.search
	if s.options.Progress == nil {
		return
	}
	undealt := planning.DivideUp(p.roundsLeft(), max(s.options.Shards, 1))
	s.options.Progress(s.given, PlanStatus{Trials: s.AllTrials(), RoundsLeft: undealt + p.running(), RoundTime: s.TimeOfRound()})
}

// running counts the rounds that are dealt ahead of their results.
func (p *changePlan) running() int { return max(p.due-p.search.Rounds, 0) }

// conclude completes the report. A search that has ended before it had a plan says why it has no verdict.
func (p *changePlan) conclude() {
	s := p.search
	if s.rounds.Scope == nil {
		return
	}
	p.progress.IsComplete = p.isDealt() && len(p.isPending) == 0
	p.progress.Dealt = s.rounds.dealt
	s.ChangePlan = &p.progress
	s.RoundsLeft = 0
	if !p.progress.IsComplete {
		s.RoundsLeft = max(p.roundsLeft()+p.running(), 1)
	}
}

// A PlanStatus says how far a running search has come with the plan of a change.
type PlanStatus struct {
	Trials races.TrialCount
	// RoundsLeft estimates the rounds of this shard that have not run, and RoundTime is the mean time of those that have.
	RoundsLeft int
	RoundTime  time.Duration
}
