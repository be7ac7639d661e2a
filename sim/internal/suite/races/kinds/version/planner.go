package version

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
)

const (
	// digitsPerRound bounds the faults of a run. A counter never goes back, and etcd's has at most 19 digits.
	digitsPerRound = 12
	// writesPerTest is how many of a test's writes get a fault: the first half of that number, and the last.
	writesPerTest = 2 * digitsPerRound
	// unlikelyDigits bounds the faults of all tests whose own functions never name a resource version.
	unlikelyDigits = 2 * digitsPerRound
	// broadRounds is how many rounds count as broad.
	broadRounds = 2
)

// A trial holds the faults that one round gives to one test.
type trial struct {
	planning.TrialKey
	test   string
	faults fault.Schedule
}

// A versionPlanner implements planning.Planner. A round has room for the faults of only a few tests, so the source says
// which tests get them: code that never names a resource version does not compare any.
type versionPlanner struct {
	source *sourceIndex
	// likely holds the untried trials of the tests that name a version themselves, and unlikely those of the tests for
	// which only a package of their requests does.
	likely, unlikely []trial
	// heldLikely and heldUnlikely are those that Offer has held back.
	heldLikely, heldUnlikely []trial
	// plannedUnlikely counts the faults that unlikely has ever had.
	plannedUnlikely int
	filled          int
}

// Add implements planning.Planner.
func (p *versionPlanner) Add(test *suite.TestRun, _ *suite.SuiteResult) (keys []planning.TrialKey, canVary bool) {
	keyOf := planning.KeyMaker(VersionKind{}.Name(), test.Name)
	trialOf := func(faults fault.Schedule) trial {
		key := keyOf(faults[0].Point)
		keys = append(keys, key)
		return trial{key, test.Name, faults}
	}
	if p.source.isNamedByTest(test) {
		for _, faults := range trialsOf(test) {
			p.likely = append(p.likely, trialOf(faults))
		}
		return keys, keys != nil
	}
	for _, faults := range trialsAt(writesOf(test)) {
		hasRoom := p.plannedUnlikely+len(faults) <= unlikelyDigits
		if hasRoom && p.source.isNamedInPackages(test) {
			p.unlikely = append(p.unlikely, trialOf(faults))
			p.plannedUnlikely += len(faults)
		}
	}
	return keys, keys != nil
}

// Offer implements planning.Planner.
func (p *versionPlanner) Offer(isDue func(planning.TrialKey) bool) {
	p.likely, p.heldLikely = planning.Divide(isDue, p.likely, p.heldLikely)
	p.unlikely, p.heldUnlikely = planning.Divide(isDue, p.unlikely, p.heldUnlikely)
}

// HasTrials implements planning.Planner.
func (p *versionPlanner) HasTrials() bool { return len(p.likely)+len(p.unlikely) > 0 }

// HasBroadTrials implements planning.Planner.
func (p *versionPlanner) HasBroadTrials() bool { return len(p.likely) > 0 && p.filled < broadRounds }

// HasRandomFaults implements planning.Planner.
func (p *versionPlanner) HasRandomFaults() bool { return false }

// RoundsLeft implements planning.Planner.
func (p *versionPlanner) RoundsLeft() (rounds int) {
	for rest := *p; rest.HasTrials(); rounds++ {
		rest.deal()
	}
	return rounds
}

// Fill implements planning.Planner.
func (p *versionPlanner) Fill(r planning.SearchRound) planning.SearchRound {
	p.filled++
	r.NeedsOwnProcess = true // the counter must not keep its digits for the next round
	r.Plan.Faults = map[string]fault.Schedule{}
	for name, t := range p.deal() {
		r.Plan.Faults[name] = t.faults
		r.Covers[name] = planning.KeysOf(t)
	}
	return r
}

// deal removes the trials of one round from the planner, and returns them by test.
func (p *versionPlanner) deal() map[string]trial {
	dealt := map[string]trial{}
	room := digitsPerRound
	takeFrom := func(trials []trial) (left []trial) {
		for _, t := range trials {
			if dealt[t.test].faults != nil || len(t.faults) > room {
				left = append(left, t)
				continue
			}
			dealt[t.test] = t
			room -= len(t.faults)
		}
		return left
	}
	p.likely = takeFrom(p.likely)
	p.unlikely = takeFrom(p.unlikely)
	return dealt
}

// trialsOf returns all trials of a test that has passed. The later ones spare the test's own writes, because two faults in a row
// can hide each other: the test's write gets the version 101 and the reaction 1001, but nine writes later "1010" exceeds "101".
func trialsOf(test *suite.TestRun) []fault.Schedule {
	writes := writesOf(test)
	reactions := runquery.Filter(writes, func(o *suite.Operation) bool { return !o.ByTest() })
	if len(reactions) == len(writes) {
		return trialsAt(writes)
	}
	return slices.Concat(trialsAt(writes), trialsAt(reactions))
}

// writesOf returns the writes before which the version may gain a digit. A test reads a version, makes a write or waits for
// the controllers' reaction to one, and reads the version again. So these are the test's writes, and the first reaction to each.
func writesOf(test *suite.TestRun) (writes []*suite.Operation) {
	followsTest := false
	for i, o := range runquery.Filter(test.Operations, runquery.ChangesState) {
		isFirstCreate := i == 0 && o.Changes[0].Type == engine.Added // the test has seen no version of that object
		isWanted := o.ByTest() || followsTest
		if isWanted && !isFirstCreate {
			writes = append(writes, o)
		}
		followsTest = o.ByTest()
	}
	if len(writes) > writesPerTest {
		writes = slices.Delete(writes, writesPerTest/2, len(writes)-writesPerTest/2)
	}
	return writes
}

// trialsAt returns the trials that together put a fault before each of some writes.
func trialsAt(writes []*suite.Operation) []fault.Schedule {
	var faults fault.Schedule
	for _, o := range writes {
		faults = append(faults, suite.DigitBefore(o.Point.String()))
	}
	return slices.Collect(slices.Chunk(faults, digitsPerRound))
}
