package search

import (
	"maps"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/symptom"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A batch holds the rounds of one process. They have the same tests, and run with the seeds of the first.
type batch []planning.SearchRound

// A batcher collects rounds until they fill a process.
type batcher struct {
	// size is 0 if each round has its own process.
	size int
	// open holds the batches that have room, oldest first.
	open []batch
}

// maxBatchWait is for how many rounds a batch waits to be filled.
const maxBatchWait = 3 * maxRepeated

// add takes a round, and returns the batches that are to run now.
func (b *batcher) add(r planning.SearchRound) (due []batch) {
	i := slices.IndexFunc(b.open, func(open batch) bool { return mayShare(open[0], r) })
	switch {
	case b.size == 0 || r.NeedsOwnProcess:
		due = append(due, batch{r})
	case i < 0:
		b.open = append(b.open, batch{r})
	default:
		b.open[i] = append(b.open[i], r)
	}
	var waiting []batch
	for _, open := range b.open {
		if len(open) == b.size || r.Number-open[0].Number >= maxBatchWait {
			due = append(due, open)
		} else {
			waiting = append(waiting, open)
		}
	}
	b.open = waiting
	return due
}

// mayShare keeps trials away from another order of goroutines, which would move the points that they aim at.
func mayShare(first, next planning.SearchRound) bool {
	hasTrials := func(r planning.SearchRound) bool { return len(r.Covers) > 0 }
	return hasTrials(first) == hasTrials(next) && slices.Equal(first.Plan.Tests, next.Plan.Tests)
}

// batchesOfTurn deals rounds until the turn or the budget ends, or until a check is due.
func (p *repeater) batchesOfTurn(yield func(batch) bool) {
	s := p.search
	var collector batcher
	if p.isChecked {
		collector.size = p.size
	}
	isCheckDue := func() bool {
		return s.rounds.requests.IsShortlistDue(s.rounds.position()) || p.isCheckDue(s.rounds.dealt) || s.areSequelsDue()
	}
	for processes := 0; processes < s.roundsPerTurn && s.hasRoundsLeft() && !isCheckDue(); {
		r := s.rounds.next()
		r = p.withRivals(r)
		isDue := s.options.isOwn(r)
		if s.plan != nil {
			isDue = s.plan.take(&r, isDue)
		}
		if !isDue {
			continue
		}
		for _, due := range collector.add(r) {
			processes++
			if !yield(due) {
				return
			}
		}
	}
	for _, open := range collector.open {
		if !yield(open) {
			return
		}
	}
}

// withRivals lets parallel tests join a round. They would move the readings at which a fault of the clock aims.
func (p *repeater) withRivals(r planning.SearchRound) planning.SearchRound {
	if aimsAtTimes(r) {
		return r
	}
	own := len(r.Plan.Tests)
	p.search.rivals.join(r)
	r.NeedsOwnProcess = r.NeedsOwnProcess || len(r.Plan.Tests) > own
	return r
}

// caseOf returns the run of some rounds.
func (p *repeater) caseOf(t *loop.T, rounds batch) loop.Case {
	first := rounds[0]
	if len(rounds) == 1 {
		return p.search.caseOfRound(t, first)
	}
	plan := *first.Plan
	plan.RepeatsSpecs = p.repeatsSpecs
	if plan.Tests == nil {
		plan.Tests = p.tests
	}
	for _, later := range rounds[1:] {
		plan.Later = append(plan.Later, later.Plan)
	}
	first.Plan = &plan
	return p.search.caseOfRound(t, first)
}

// examine counts and examines the rounds of a run. A run ends at a repetition that does not pass, so the rounds after
// that one get another process.
func (p *repeater) examine(t *loop.T, rounds batch, result loop.CaseResult) {
	s := p.search
	r := p.search.runner.ResultOf(t, result)
	if r == nil {
		return
	}
	s.cost += result.Cost
	s.charge(rounds[0].Kind, r)
	if len(rounds) == 1 {
		s.Rounds++
		s.examine(t, rounds[0], r)
		return
	}
	passed := 0
	for passed < len(rounds) && hasPassed(repetitionOf(r, passed)) {
		passed++
	}
	isSuspect := p.hasNewAdvice(r)
	for n, of := range rounds[:passed] {
		if isSuspect {
			p.runAfresh(t, withFaultsOf(of, repetitionOf(r, n)))
		} else {
			s.Rounds++
			s.examine(t, of, repetitionOf(r, n))
		}
	}
	if passed < len(rounds) {
		p.confirmRepetition(t, withFaultsOf(rounds[passed], repetitionOf(r, passed)))
	}
	if rest := rounds[min(passed+1, len(rounds)):]; len(rest) > 0 {
		s.awaitAnalysts(t)
		p.examine(t, rest, t.One(p.caseOf(t, rest)))
	}
}

func hasPassed(repetition *suite.SuiteResult) bool {
	return len(repetition.Tests) > 0 && runquery.HoldsForAll(repetition.Tests, func(t *suite.TestRun) bool {
		return t.State != wire.Running && t.Failure == nil && t.FailedAttempt == nil
	})
}

// hasNewAdvice reports whether a run with repetitions has advice that no fresh run has been asked about. It is true only
// once for each piece of advice.
func (p *repeater) hasNewAdvice(r *suite.SuiteResult) (isNew bool) {
	for _, c := range symptom.AdviceOf(r, p.search.Suite.Module) {
		isSame := func(known races.ControllerAdvice) bool { return known.Kind == c.Kind && known.Place == c.Place }
		if !slices.ContainsFunc(p.search.Advice, isSame) && !slices.ContainsFunc(p.followedUp, isSame) {
			p.followedUp = append(p.followedUp, c)
			isNew = true
		}
	}
	return isNew
}

// withFaultsOf returns a round with the faults that its repetition has had, because a rule serves only one run.
func withFaultsOf(of planning.SearchRound, repetition *suite.SuiteResult) planning.SearchRound {
	plan := *of.Plan
	plan.Rules = maps.Clone(plan.Rules)
	plan.Stalls = maps.Clone(plan.Stalls)
	plan.Faults = map[string]fault.Schedule{}
	for _, test := range repetition.Tests {
		delete(plan.Rules, test.Name)
		delete(plan.Stalls, test.Name)
		plan.Faults[test.Name] = test.Faults
	}
	of.Plan = &plan
	return of
}

// runAfresh runs a round in a process of its own, and reports whether it passes there.
func (p *repeater) runAfresh(t *loop.T, of planning.SearchRound) (passes bool) {
	p.search.awaitAnalysts(t)
	result := t.One(p.search.caseOfRound(t, of))
	p.examine(t, batch{of}, result)
	r := p.search.runner.ResultOf(t, result)
	return r != nil && r.HasVerdict() && hasPassed(repetitionOf(r, 0))
}

// confirmingSeeds is how many further seeds may give a fresh process the chance that a failed repetition has had.
const confirmingSeeds = 6

// confirmRepetition follows up a repetition that has not passed. Each repetition draws other names and orders, so the same
// faults get other seeds if they pass in a fresh process.
func (p *repeater) confirmRepetition(t *loop.T, of planning.SearchRound) {
	passes := p.runAfresh(t, of)
	for n := uint64(1); passes && n <= confirmingSeeds; n++ {
		again := of
		again.Seed = of.Seed + n
		again.Plan = &suite.FaultPlan{Goroutines: of.Plan.Goroutines, Faults: of.Plan.Faults}
		again.Plan.Tests = of.Plan.Tests
		again.Covers = nil
		r := p.search.runner.ResultOf(t, t.One(p.search.caseOfRound(t, again)))
		if r == nil {
			return
		}
		p.search.examine(t, again, r)
		passes = r.HasVerdict() && hasPassed(repetitionOf(r, 0))
	}
}
