package relist

import (
	"fmt"

	"github.com/vmreplay/vmreplay/sim/internal/engine/capability"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
)

const (
	// testsPerAim is how many tests get a trial with one aim. One is too few, because only some tests notice a lost event.
	testsPerAim = 3
	// broadRounds is how many rounds count as broad.
	broadRounds = 2
)

// A relistPlanner implements planning.Planner.
type relistPlanner struct {
	searched *planning.SearchedSuite
	// held are the trials that Offer has held back.
	untried, held []relistTrial
	// tests counts the tests that have a trial with each aim.
	tests  map[relistAim]int
	filled int
}

// Add implements planning.Planner. A search that may fail no write closes no watch either, and neither does one without the
// work queues, whose control runs could not tell whether the cluster stays wrong.
func (p *relistPlanner) Add(test *suite.TestRun, reference *suite.SuiteResult) (keys []planning.TrialKey, canVary bool) {
	if !p.searched.MayFailWrites || reference.Missing.Contains(capability.QueueTracing) {
		return nil, false
	}
	keyOf := planning.KeyMaker(RelistKind{}.Name(), test.Name)
	for _, t := range trialsOf(test) {
		if p.tests[t.aim] == testsPerAim {
			continue
		}
		p.tests[t.aim]++
		t.TrialKey = keyOf(fmt.Sprint(t.aim))
		p.untried = append(p.untried, t)
		keys = append(keys, t.TrialKey)
	}
	return keys, keys != nil
}

// Offer implements planning.Planner.
func (p *relistPlanner) Offer(isDue func(planning.TrialKey) bool) {
	p.untried, p.held = planning.Divide(isDue, p.untried, p.held)
}

// HasTrials implements planning.Planner.
func (p *relistPlanner) HasTrials() bool { return len(p.untried) > 0 }

// HasBroadTrials implements planning.Planner.
func (p *relistPlanner) HasBroadTrials() bool { return p.HasTrials() && p.filled < broadRounds }

// HasRandomFaults implements planning.Planner.
func (p *relistPlanner) HasRandomFaults() bool { return false }

// RoundsLeft implements planning.Planner.
func (p *relistPlanner) RoundsLeft() (rounds int) {
	for left := p.untried; len(left) > 0; rounds++ {
		_, left = nextRound(left)
	}
	return rounds
}

// Fill implements planning.Planner.
func (p *relistPlanner) Fill(r planning.SearchRound) planning.SearchRound {
	p.filled++
	r.NeedsOwnProcess = true // an informer would keep its back-off for the next round
	r.Plan.Faults = map[string]fault.Schedule{}
	var dealt []relistTrial
	dealt, p.untried = nextRound(p.untried)
	for _, t := range dealt {
		r.Plan.Faults[t.test] = fault.Schedule{t.fault}
		r.Covers[t.test] = planning.KeysOf(t)
	}
	return r
}

// nextRound divides trials into those of one round, and the others. A round has one trial for each test, and one for each kind,
// because an informer doubles its back-off each time.
func nextRound(trials []relistTrial) (dealt, left []relistTrial) {
	hasTest, hasKind := map[string]bool{}, map[string]bool{}
	for _, t := range trials {
		if hasTest[t.test] || hasKind[t.aim.kind] {
			left = append(left, t)
			continue
		}
		hasTest[t.test] = true
		hasKind[t.aim.kind] = true
		dealt = append(dealt, t)
	}
	return dealt, left
}
