package search

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A repeater lets several rounds share one process, in which the tests run again and again. The round of one spec would
// otherwise spend most of its time on starting the binary and installing the CRDs.
//
// A repeated test may see what an earlier repetition has left. So a repetition can only pass: any other outcome makes its
// round run again in a fresh process, and only that run counts.
type repeater struct {
	search *suiteSearch
	// size is the most rounds in one process. It is 0 if each round has its own.
	size int
	// isChecked reports that a run without faults has shown that the tests can be repeated.
	isChecked bool
	// tests names the searched tests and the Go tests around them.
	tests        []string
	repeatsSpecs bool
	// operations counts those of each searched test in the reference run.
	operations map[string]int
	// followedUp holds the advice of repetitions for which rounds have run again.
	followedUp []races.ControllerAdvice
}

const (
	// freshRounds is how many rounds have their own processes in any case. A shorter search would not make up for the check.
	freshRounds = 8
	// A process has as many rounds as cost startsPerProcess starts of the binary, but between minRepeats and maxRepeated.
	startsPerProcess, minRepeats, maxRepeated = 8, 3, 16
)

// newRepeater gives each round its own process if the tests of a reference run are too costly to gain from repetitions, or
// if the repetitions could not be told apart.
func newRepeater(of *suiteSearch, reference *suite.SuiteResult) *repeater {
	p := &repeater{search: of, operations: map[string]int{}}
	if of.Suite.DetectsDataRaces() { // the detector reports a race only once in a process
		return p
	}
	subjects := of.rounds.Tests
	starts := map[string]int{}
	for _, t := range reference.Tests {
		starts[t.Name]++
	}
	cost, specs := 1, 0
	for _, s := range subjects {
		if starts[s.Name] > 1 {
			return p
		}
		test := reference.Test(s.Name)
		if test.Kind == wire.Spec {
			specs++
		}
		cost += len(test.Operations) + planning.SyncPointsOf(test)*int(loop.SuiteStart)/planning.PointsPerRound
		p.operations[s.Name] = len(test.Operations)
		p.tests = slices.Concat(p.tests, s.Parents, []string{s.Name})
	}
	p.repeatsSpecs = specs > 0
	p.size = min(startsPerProcess*int(loop.SuiteStart)/cost, maxRepeated)
	isMixed := p.repeatsSpecs && specs < len(subjects) // Ginkgo refuses to run twice
	if isMixed || p.size < minRepeats {
		p.size = 0
	}
	return p
}

func (p *repeater) isCheckDue(dealt int) bool {
	return p.size > 0 && !p.isChecked && dealt >= freshRounds
}

// check repeats the tests without faults. Rounds may share a process if each repetition passes, and does about as
// much as the reference run.
func (p *repeater) check(t *loop.T) {
	plain := make([]planning.SearchRound, minRepeats)
	for i := range plain {
		plain[i] = planning.SearchRound{Seed: p.search.Suite.Seed, Plan: &suite.FaultPlan{KeepsPassed: true}}
	}
	r := p.search.runner.ResultOf(t, t.One(p.caseOf(t, plain)))
	p.isChecked = r != nil && r.Passed()
	for n := 0; n < minRepeats && p.isChecked; n++ {
		p.isChecked = p.resemblesReference(repetitionOf(r, n))
	}
	if !p.isChecked {
		p.size = 0
	}
	p.search.rounds.sharesProcesses = p.isChecked
}

func (p *repeater) resemblesReference(repetition *suite.SuiteResult) bool {
	const slack = 10 // the first test also fills caches
	for name, usual := range p.operations {
		test := repetition.Test(name)
		if test == nil || test.State != wire.Passed {
			return false
		}
		count := len(test.Operations)
		if count > 2*usual+slack || usual > 2*count+slack {
			return false
		}
	}
	return true
}

// repetitionOf returns the tests of one repetition, as if they had had a run of their own.
func repetitionOf(r *suite.SuiteResult, n int) *suite.SuiteResult {
	part := &suite.SuiteResult{Order: r.Order}
	for _, t := range r.Tests {
		if t.Repetition == n && t.Kind != wire.SuiteNode && !t.HasSpecs {
			part.Tests = append(part.Tests, t)
		}
	}
	return part
}
