package analysis

import (
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/recorded"
)

// A ControlVerdict is what the control runs say about a shrunk failure.
type ControlVerdict struct {
	Class    races.RaceClass
	Evidence []string
	// TestOperation is the test's operation that races, if the runs have singled one out. RacingWrite is the write that
	// it races with.
	TestOperation, RacingWrite *suite.Operation
	// EndsRight reports that the cluster ends as in a passing run, if need be with the garbage collector.
	EndsRight bool
	// Excuse, if set, says why the failure is no finding.
	Excuse string
}

// ClearsController reports that the runs have shown the controller to be right, which is more than not having shown it to be wrong.
func (v ControlVerdict) ClearsController() bool { return v.Class == races.TestRace || v.EndsRight }

// NeedsOnlyChance is the evidence for a failure that only another seed has caused.
const NeedsOnlyChance = "it needs no delay, and passes with the usual seed and order of goroutines"

// RejectsOwnWrite is the evidence for a test that fails at a conflict of its own write.
const RejectsOwnWrite = "the API server rejects the test's own write, which the test does not repeat with a current object"

// BlameTest returns the verdict for a race of the test. racing is the test's operation that races, or nil.
func (a *FailureAnalysis) BlameTest(racing *suite.Operation, passing *suite.TestRun, evidence ...string) ControlVerdict {
	return ControlVerdict{Class: races.TestRace, Evidence: evidence, TestOperation: racing, RacingWrite: recorded.RacingWriteOf(racing, a.Failing, passing)}
}
