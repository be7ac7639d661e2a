package races

import (
	"maps"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
	"github.com/vmreplay/vmreplay/sim/story/fault"
)

// A batch holds the rounds of one process. They have the same tests, and run with the seeds of the first.
type batch []round

// A batcher collects rounds until they fill a process.
type batcher struct {
	// size is 0 if each round has its own process. seed is that of the suite.
	size int
	seed uint64
	// open holds the batches that have room, oldest first.
	open []batch
}

// maxBatchWait is for how many rounds a batch waits to be filled.
const maxBatchWait = 3 * maxRepeated

// add takes a round, and returns the batches that are to run now.
func (b *batcher) add(r round) (due []batch) {
	i := slices.IndexFunc(b.open, func(open batch) bool { return b.mayShare(open[0], r) })
	switch {
	case b.size == 0 || r.needsOwnProcess:
		due = append(due, batch{r})
	case i < 0:
		b.open = append(b.open, batch{r})
	default:
		b.open[i] = append(b.open[i], r)
	}
	var waiting []batch
	for _, open := range b.open {
		if len(open) == b.size || r.number-open[0].number >= maxBatchWait {
			due = append(due, open)
		} else {
			waiting = append(waiting, open)
		}
	}
	b.open = waiting
	return due
}

// mayShare keeps trials away from other seeds, which would move the points that they aim at.
func (b *batcher) mayShare(first, next round) bool {
	hasOwnSeeds := func(r round) bool { return r.seed != b.seed || r.plan.Goroutines != 0 }
	return hasOwnSeeds(first) == hasOwnSeeds(next) && slices.Equal(first.plan.Tests, next.plan.Tests)
}

// caseOfBatch returns the run of some rounds.
func (s *search) caseOfBatch(t *loop.T, rounds batch) loop.Case {
	first := rounds[0]
	if len(rounds) == 1 {
		return s.caseOfRound(t, first)
	}
	plan := *first.plan
	plan.RepeatsSpecs = s.repeater.repeatsSpecs
	if plan.Tests == nil {
		plan.Tests = s.repeater.tests
	}
	for _, later := range rounds[1:] {
		plan.Later = append(plan.Later, later.plan)
	}
	first.plan = &plan
	return s.caseOfRound(t, first)
}

// examineBatch counts and examines the rounds of a run. A run ends at a repetition that does not pass, so the rounds after
// that one get another process.
func (s *search) examineBatch(t *loop.T, rounds batch, result loop.CaseResult) {
	r := resultOf(t, result)
	if r == nil {
		return
	}
	s.cost += result.Cost
	if len(rounds) == 1 {
		s.Rounds++
		s.examine(t, rounds[0], r)
		return
	}
	passed := 0
	for passed < len(rounds) && hasPassed(repetitionOf(r, passed)) {
		passed++
	}
	needsFreshRuns := s.hasNewAdvice(r)
	if passed < len(rounds) {
		failsAgain := s.runAfresh(t, rounds[passed], repetitionOf(r, passed))
		// A failure that does not repeat may depend on chance, and only a fresh process gives a round its own seeds.
		needsFreshRuns = needsFreshRuns || !failsAgain
	}
	for n, of := range rounds[:passed] {
		if needsFreshRuns {
			s.runAfresh(t, of, repetitionOf(r, n))
		} else {
			s.Rounds++
			s.examine(t, of, repetitionOf(r, n))
		}
	}
	if rest := rounds[min(passed+1, len(rounds)):]; len(rest) > 0 {
		s.awaitAnalysts(t)
		s.examineBatch(t, rest, t.One(s.caseOfBatch(t, rest)))
	}
}

func hasPassed(repetition *suite.SuiteResult) bool {
	return len(repetition.Tests) > 0 && holdsForAll(repetition.Tests, func(t *suite.TestRun) bool {
		return t.State != wire.Running && t.Failure == nil && t.FailedAttempt == nil
	})
}

// hasNewAdvice reports whether a run with repetitions has advice that no fresh run has been asked about. It is true only
// once for each piece of advice.
func (s *search) hasNewAdvice(r *suite.SuiteResult) (isNew bool) {
	for _, c := range cautionsOf(r, s.Suite.Module) {
		isSame := func(known Caution) bool { return known.Kind == c.Kind && known.Place == c.Place }
		if !slices.ContainsFunc(s.Advice, isSame) && !slices.ContainsFunc(s.repeater.followedUp, isSame) {
			s.repeater.followedUp = append(s.repeater.followedUp, c)
			isNew = true
		}
	}
	return isNew
}

// runAfresh runs a round in a process of its own, with the faults that its repetition has had, because a rule serves only
// one run. It reports whether the round does not pass there.
func (s *search) runAfresh(t *loop.T, of round, repetition *suite.SuiteResult) (fails bool) {
	s.awaitAnalysts(t)
	plan := *of.plan
	plan.Rules = maps.Clone(plan.Rules)
	plan.Stalls = maps.Clone(plan.Stalls)
	plan.Faults = map[string]fault.Schedule{}
	for _, test := range repetition.Tests {
		delete(plan.Rules, test.Name)
		delete(plan.Stalls, test.Name)
		plan.Faults[test.Name] = test.Faults
	}
	of.plan = &plan
	result := t.One(s.caseOfRound(t, of))
	s.examineBatch(t, batch{of}, result)
	r := resultOf(t, result)
	return r == nil || !r.HasVerdict() || !hasPassed(repetitionOf(r, 0))
}
