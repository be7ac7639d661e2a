package latestart

import (
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine/capability"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
)

// testsPerAim is how many tests get a trial with one aim. One is too few, because only some tests notice a lost event.
const testsPerAim = 3

// A startPlanner implements planning.Planner.
type startPlanner struct {
	searched *planning.SearchedSuite
	// held are the trials that Offer has held back.
	untried, held []startTrial
	// tests counts the tests that have a trial with each aim.
	tests map[startAim]int
}

// Add implements planning.Planner. As for a relist, the search must be one that may fail writes, and needs the work queues.
func (p *startPlanner) Add(test *suite.TestRun, reference *suite.SuiteResult) (keys []planning.TrialKey, canVary bool) {
	followsSteps := slices.Index(runquery.GroupOf(test.Name, reference.Order), test.Name) > 0 // and those need the listener
	if !p.searched.MayFailWrites || reference.Missing.Contains(capability.QueueTracing) || followsSteps {
		return nil, false
	}
	keyOf := planning.KeyMaker(LateStartKind{}.Name(), test.Name)
	for _, t := range trialsOf(test) {
		if !slices.ContainsFunc(t.aims, p.needsTest) {
			continue
		}
		for _, aim := range t.aims {
			p.tests[aim]++
		}
		t.TrialKey = keyOf(fmt.Sprint(t.listener.Listener, " ", t.listener.Name))
		p.untried = append(p.untried, t)
		keys = append(keys, t.TrialKey)
	}
	return keys, keys != nil
}

func (p *startPlanner) needsTest(aim startAim) bool {
	if aim.followsWrite {
		return p.tests[aim] == 0
	}
	return p.tests[aim] < testsPerAim
}

// Offer implements planning.Planner.
func (p *startPlanner) Offer(isDue func(planning.TrialKey) bool) {
	p.untried, p.held = planning.Divide(isDue, p.untried, p.held)
}

// HasTrials implements planning.Planner.
func (p *startPlanner) HasTrials() bool { return len(p.untried) > 0 }

// HasBroadTrials implements planning.Planner. Each trial is about one listener in one test, so none is broad.
func (p *startPlanner) HasBroadTrials() bool { return false }

// HasRandomFaults implements planning.Planner.
func (p *startPlanner) HasRandomFaults() bool { return false }

// RoundsLeft implements planning.Planner.
func (p *startPlanner) RoundsLeft() int { return len(p.untried) }

// Fill implements planning.Planner. A round runs one test alone, because the listener starts only once in a process. The trial
// with the most aims goes first, since the listener misses most there.
func (p *startPlanner) Fill(r planning.SearchRound) planning.SearchRound {
	t := slices.MaxFunc(p.untried, func(a, b startTrial) int { return len(a.aims) - len(b.aims) })
	p.untried = slices.DeleteFunc(p.untried, func(other startTrial) bool { return other.TrialKey == t.TrialKey })
	r.NeedsOwnProcess = true
	r.IsNarrowed = true
	r.MayBlockSetUp = true
	r.Plan.Tests = append(slices.Clip(t.parents), t.test)
	r.Plan.Faults = map[string]fault.Schedule{t.test: {t.fault}}
	r.Covers[t.test] = planning.KeysOf(t)
	return r
}
