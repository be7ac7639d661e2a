package analysis

import (
	"cmp"
	"fmt"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A ControlVerdict is what the control runs say about a shrunk failure.
type ControlVerdict struct {
	Class    races.RaceClass
	Evidence []string
	// Rule is the name of the rule that has given the verdict.
	Rule string
	// TestOperation is the test's operation that races, if the runs have singled one out. RacingWrite is the write that
	// it races with.
	TestOperation, RacingWrite *suite.Operation
	// EndsRight reports that the cluster ends as in a passing run, if need be with the garbage collector.
	EndsRight bool
	// Excuse, if set, says why the failure is no finding.
	Excuse string
	// IsOfState reports that the verdict is about a state that a further reconcile might repair, unlike a deadlock.
	IsOfState bool
	// LosesWakeUp reports that the test passes if every key is enqueued again.
	LosesWakeUp bool
	// NeedsEveryEvent reports that the test passes if a watch is only late, instead of losing events.
	NeedsEveryEvent bool
	// FatalLine, if set, is where the code under test ends the process.
	FatalLine wire.StackLine
	// Double, if it has a place, is the tests' own code that has misled or held up a controller.
	Double runquery.Interference
	// ForID, if set, is the verdict that a later rule gives. The ID digests that one, because baselines have that ID.
	ForID *ControlVerdict
}

// Identified returns the verdict that the ID digests.
func (v ControlVerdict) Identified() *ControlVerdict { return cmp.Or(v.ForID, &v) }

// ClearsController reports that the runs have shown the controller to be right, which is more than not having shown it to be wrong.
func (v ControlVerdict) ClearsController() bool { return v.Class == races.TestRace || v.EndsRight }

// NeedsOnlyChance is the evidence for a failure that only another seed has caused.
const NeedsOnlyChance = "it needs no delay, and passes with the usual seed and order of goroutines"

// RejectsOwnWrite is the evidence for a test that fails at a conflict of its own write.
const RejectsOwnWrite = "the API server rejects the test's own write, which the test does not repeat with a current object"

// ExpectsTransient is the evidence for a test that passes only while the controllers are still at work.
const ExpectsTransient = "the test expects a transient state: without any fault, it fails if it looks later"

// NeedsError is the excuse for a failure after an injected error, if the controller is not to blame.
const NeedsError = "it needs an injected error, and no run shows that the cluster stays wrong"

// CuredBy returns the evidence for a test that passes after a wait.
func CuredBy(wait time.Duration) string {
	return fmt.Sprintf("the state becomes right by itself: the test passes if it waits %v before it looks", wait)
}

// BlameHaste judges a test that passes in a control run in which it waits. If the test has waited already, and needs a long
// further wait, the controller may be at fault instead.
func (a *FailureAnalysis) BlameHaste(patient *suite.TestRun, evidence string, wait time.Duration) ControlVerdict {
	passing := a.TestIn(a.Reference())
	v := a.BlameTest(runquery.FailedRead(a.Failing), patient, evidence)
	waited := runquery.Rounded(a.Failing.End - runquery.QuietSince(a.Failing))
	polled := runquery.ExhaustedWait(a.Failing, passing.Waits.ShortestLimit)
	switch {
	case wait > a.ShortPause() && waited > time.Second:
		v.Class = races.Undecided
		v.EndsRight = true
		v.Evidence = append(v.Evidence, fmt.Sprintf("the test has already waited %v after the fault, so the controller may be too slow to recover", waited))
	case polled > 0 && waited > wait && runquery.EndsPollInTime(patient, a.Failing):
		v.Evidence = []string{fmt.Sprintf("the test passes if it waits %v after its last write, although its poll of %v does not help: "+
			"a step between the two comes too early, such as a direct call of Reconcile", wait, runquery.Rounded(polled))}
	case polled > 0:
		v.Evidence = append(v.Evidence, fmt.Sprintf("it already polls there for %v, so that limit may be too short", runquery.Rounded(polled)))
	default:
		v.Evidence = append(v.Evidence, "a sleep only hides that, so wait for the state that the test asserts")
	}
	return v
}

// BlameLostWakeUp returns the verdict for a wrong state that another reconcile repairs. stays is the evidence that waiting does not.
func BlameLostWakeUp(stays string) ControlVerdict {
	const isRepaired = "the test passes if every key is enqueued again, so nothing makes the controller look again: neither a watch nor a returned error"
	return ControlVerdict{Class: races.ControllerBug, IsOfState: true, LosesWakeUp: true, Evidence: []string{stays, isRepaired}}
}

// BlameTest returns the verdict for a race of the test. racing is the test's operation that races, or nil.
func (a *FailureAnalysis) BlameTest(racing *suite.Operation, passing *suite.TestRun, evidence ...string) ControlVerdict {
	return ControlVerdict{Class: races.TestRace, Evidence: evidence, TestOperation: racing, RacingWrite: runquery.RacingWriteOf(racing, a.Failing, passing)}
}
