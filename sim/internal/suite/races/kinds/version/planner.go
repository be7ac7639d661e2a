package version

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/recorded"
	"github.com/vmreplay/vmreplay/sim/story/fault"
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
	// plannedUnlikely counts the faults that unlikely has ever had.
	plannedUnlikely int
	filled          int
}

// Add implements planning.Planner.
func (p *versionPlanner) Add(test *suite.TestRun, _ *suite.SuiteResult) (trials int, canVary bool) {
	for _, faults := range trialsOf(test) {
		hasRoom := p.plannedUnlikely+len(faults) <= unlikelyDigits
		switch {
		case p.source.isNamedByTest(test):
			p.likely = append(p.likely, trial{test.Name, faults})
		case hasRoom && p.source.isNamedInPackages(test):
			p.unlikely = append(p.unlikely, trial{test.Name, faults})
			p.plannedUnlikely += len(faults)
		default:
			continue
		}
		trials++
	}
	return trials, trials > 0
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
	r.Plan.Faults = p.deal()
	for name := range r.Plan.Faults {
		r.Covers[name] = 1
	}
	return r
}

// deal removes the trials of one round from the planner, and returns their faults by test.
func (p *versionPlanner) deal() map[string]fault.Schedule {
	dealt := map[string]fault.Schedule{}
	room := digitsPerRound
	takeFrom := func(trials []trial) (left []trial) {
		for _, t := range trials {
			if dealt[t.test] != nil || len(t.faults) > room {
				left = append(left, t)
				continue
			}
			dealt[t.test] = t.faults
			room -= len(t.faults)
		}
		return left
	}
	p.likely = takeFrom(p.likely)
	p.unlikely = takeFrom(p.unlikely)
	return dealt
}

// trialsOf returns the trials of a test that has passed. A test reads a version, makes a write or waits for the controllers'
// reaction to one, and reads the version again. So the faults precede the test's writes, and the first reaction to each.
func trialsOf(test *suite.TestRun) (trials []fault.Schedule) {
	var faults fault.Schedule
	followsTest := false
	for i, o := range recorded.Filter(test.Operations, recorded.ChangesState) {
		isFirstCreate := i == 0 && o.Changes[0].Type == engine.Added // the test has seen no version of that object
		isWanted := o.ByTest() || followsTest
		if isWanted && !isFirstCreate {
			faults = append(faults, suite.DigitBefore(o.Point.String()))
		}
		followsTest = o.ByTest()
	}
	if len(faults) > writesPerTest {
		faults = slices.Delete(faults, writesPerTest/2, len(faults)-writesPerTest/2)
	}
	return slices.Collect(slices.Chunk(faults, digitsPerRound))
}
