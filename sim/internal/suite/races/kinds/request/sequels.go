package request

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// sequels holds the trials for the lines that only a run with faults reaches, such as those that undo a step after an error.
// A sequel repeats the faults of that run, and adds its own. Like a spare trial, it is not part of the plan.
type sequels struct {
	hasLine map[wire.StackLine]bool
	hasAim  map[planning.Aim]bool
	// found holds the sequels of each test since the last release, and released those that a round may take.
	found, released map[string][]trial
}

const (
	// maxSequels is how many sequels one run gives.
	maxSequels = 3
	// maxFaultsBefore is the most faults that a sequel repeats. More would leave it no room.
	maxFaultsBefore = maxFailedWrites
)

func newSequels() sequels {
	return sequels{hasLine: map[wire.StackLine]bool{}, hasAim: map[planning.Aim]bool{}, found: map[string][]trial{}, released: map[string][]trial{}}
}

// noteLines records the lines that a test's operations have passed, and reports whether one of them is new.
func (s sequels) noteLines(test *suite.TestRun) (isNew bool) {
	for _, o := range test.Operations {
		for _, line := range o.Stack {
			isNew = isNew || !s.hasLine[line]
			s.hasLine[line] = true
		}
	}
	return isNew
}

// noteAims records the aims of some trials, and returns the trials that have a new one.
func (s sequels) noteAims(trials []trial) (novel []trial) {
	for _, t := range trials {
		if slices.ContainsFunc(t.aims, func(aim planning.Aim) bool { return !s.hasAim[aim] }) {
			novel = append(novel, t)
		}
		for _, aim := range t.aims {
			s.hasAim[aim] = true
		}
	}
	return novel
}

// take returns a test's next sequel.
func (s sequels) take(test string) (_ trial, ok bool) {
	left := s.released[test]
	if len(left) == 0 {
		return trial{}, false
	}
	s.released[test] = left[1:]
	return left[0], true
}

// Observe takes a test's run in a round. No round has the sequels of that run before ReleaseSequels.
func (p *RequestPlanner) Observe(test *suite.TestRun) {
	if test.State != wire.Passed || len(test.Faults) > maxFaultsBefore {
		return
	}
	reachesNewLine := p.sequels.noteLines(test)
	if !reachesNewLine {
		return
	}
	novel := p.sequels.noteAims(surveyOf(test, p.searched).trials())
	slices.SortStableFunc(novel, func(a, b trial) int { return a.rank - b.rank })
	for _, t := range novel[:min(len(novel), maxSequels)] {
		t.rules = slices.Insert(t.rules, 0, repeating(test.Faults))
		p.sequels.found[test.Name] = append(p.sequels.found[test.Name], t)
	}
}

// ReleaseSequels lets the next rounds take the sequels that Observe has found.
func (p *RequestPlanner) ReleaseSequels() {
	for test, found := range p.sequels.found {
		p.sequels.released[test] = append(p.sequels.released[test], found...)
	}
	clear(p.sequels.found)
}

// repeating returns the rule that injects some faults again.
func repeating(faults []engine.Fault) suite.Rule {
	return func(o *suite.Operation) engine.Fault {
		point := o.Point.String()
		i := slices.IndexFunc(faults, func(f engine.Fault) bool { return f.Point == point })
		if i < 0 {
			return engine.Fault{}
		}
		return faults[i]
	}
}
