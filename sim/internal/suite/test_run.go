package suite

import (
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A TestRun is what happened in a test, outside its subtests and specs, until its first failure.
type TestRun struct {
	wire.Test
	// Parents names the Go tests around the test, outermost first.
	Parents []string
	// HasSpecs reports that this is the Go test which runs Ginkgo.
	HasSpecs bool
	// IsParallel reports that the test has called Parallel in a run whose tests may overlap. Resumed is when that call has
	// returned, or 0. Queued is how long the test has waited for other tests.
	IsParallel      bool
	Resumed, Queued time.Duration
	// State is wire.Running if the run has ended before the test has.
	State wire.TestState
	// End is the time of the failure, if there is one.
	Start, End time.Duration
	Failure    *wire.FailedAssertion
	// FailedAttempt is the run until the first failure, if Ginkgo's FlakeAttempts has repeated the spec and the last attempt
	// has not failed. Failure is then nil.
	FailedAttempt *TestRun
	Waits         wire.Waits
	// Operations are in the order in which they were raised.
	Operations []*Operation
	// PathRequests are the requests for no resource that the API server has, such as health probes, with
	// FaultPlan.KeepsPathRequests. They are no operations: they take no fault, and their Point is their Step.
	PathRequests []*Operation
	// Errors are kept whenever Operations are.
	Errors []ReconcileError
	// Faults lists the faults that were injected. As FaultPlan.Faults, they give the same run as the rules that chose them.
	Faults fault.Schedule
	// Stalls describes the stalls among those faults. Sync is nil unless the plan has surveyed or stalled the test, and
	// also after a crash.
	Stalls []wire.AppliedStall
	Sync   *wire.SyncSummary
	// Clock describes the faults of the clock among those faults.
	Clock []wire.AppliedClockFault
	// Digits describes the faults of the resource version among those faults.
	Digits []GainedDigit
	// LateStart describes the late start among those faults, or is nil.
	LateStart *wire.AppliedStart
	// Repetition is 0 unless the test has followed one of FaultPlan.Later. It is then the index there plus 1.
	Repetition int
	// Trace is the whole trace of the cluster that the test has used last.
	Trace *engine.Trace
	// Blocks holds the blocks of statements that ran during the test and the set-up before it, if the binary has counters.
	Blocks []uint64
}

// A ReconcileError is an error that a reconciler has returned to controller-runtime.
type ReconcileError struct {
	// Worker is the reconcile that has returned the error: its queue, a space and its key.
	Worker string
	Text   string
	At     time.Duration
}

// IsWithin reports whether the test has a name, or is a subtest or spec of the test with that name.
func (t *TestRun) IsWithin(name string) bool {
	return t.Name == name || slices.Contains(t.Parents, name)
}
