package suite

import (
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A FaultPlan makes an Invocation a run of a search. In such a run each operation belongs to one test: see package naming.
type FaultPlan struct {
	wire.SearchSettings
	// Goroutines, if not 0, seeds a random order of goroutines.
	Goroutines uint64
	// Faults holds the schedule of each test, by name. Its points are those of Operation.Point, or else see IsStall, IsLateStart,
	// IsOfClock and IsOfVersion.
	Faults map[string]fault.Schedule
	// Rules choose the faults at all other points.
	Rules map[string]Rule
	// Later holds a plan for each time that the tests run again in the same process, of which only Faults, Rules and Stalls
	// count. The run ends after the first repetition in which a test fails. Tests must not be nil.
	Later []*FaultPlan
	// Until, if set, ends the run when the test of this name has failed, or when it and all parallel tests have ended.
	Until string
	// AwaitsRetries lets a spec that has failed run to its end in spite of Until. If a later attempt passes, the spec gets
	// the operations and the blocks of all attempts.
	AwaitsRetries bool
	// MaxOperations, if not 0, abandons a longer run.
	MaxOperations int
	// MaxWork, if not 0, abandons a run whose SuiteResult.Work would be larger. The work of a single test is always bounded.
	MaxWork int
	// MaxTestTime, if not 0, abandons the run when one test has taken that much real time, and sets SuiteResult.SlowTest.
	MaxTestTime time.Duration
	// Enough, if not 0, ends the run with the first test that ends after that many operations.
	Enough int
	// Shown, if not nil, names the only tests that keep their operations and their parts of the trace, together with their
	// subtests. Memory then does not grow with the suite.
	Shown []string
	// FailsAny lets a fault fail any request, whatever Operation.MayFail says.
	FailsAny bool
	// KeepsVersionOrder is for a control run. A fault of the resource version then skips to a version that is also greater as text.
	KeepsVersionOrder bool
	// KeepsEarlyEvents is for a control run. It sets wire.PlannedStart.KeepsEvents.
	KeepsEarlyEvents bool
	// KeepsPassed keeps the operations of the tests that pass too, and KeepsTrace sets TestRun.Trace.
	KeepsPassed, KeepsTrace bool
	// KeepsPathRequests sets TestRun.PathRequests. It needs KeepsTrace.
	KeepsPathRequests bool
	// KeepsPanics adds the recovered panics of controllers to that trace.
	KeepsPanics bool
	// DropsBodies leaves the bodies of successful requests out of that trace.
	DropsBodies bool
}

// A Rule returns the fault of an operation that has just been raised, without its Point. It returns the zero value for none.
type Rule func(*Operation) engine.Fault

// IsError reports whether a fault fails a request or loses events, as opposed to only making something late.
func IsError(f engine.Fault) bool {
	_, isLate := f.Effect.(fault.LateReply)
	hasLoss := f.Effect != nil && !isLate
	return hasLoss || IsLateStart(f)
}

// IsLateStart reports whether a fault makes a controller start late. Its point is the text of a wire.StartPoint, and its only
// effect is its Delay.
func IsLateStart(f engine.Fault) bool { return f.Process() == wire.StartProcess }

// Shows reports whether FaultPlan.Shown selects a test.
func (p *FaultPlan) Shows(t *TestRun) bool {
	return p.Shown == nil || slices.ContainsFunc(p.Shown, t.IsWithin)
}

// IsStall reports whether a fault holds a goroutine, as opposed to a request or a watch event. The point of a stall is the
// text of a wire.SyncPoint, and its only effect is its Delay.
func IsStall(f engine.Fault) bool { return f.Process() == wire.StallProcess }

// IsOfClock reports whether a fault changes what the clock shows. Its point is the text of a wire.ClockPoint, and its Delay is
// wire.ClockFault.Length, by which nothing is late.
func IsOfClock(f engine.Fault) bool { return f.Process() == wire.ClockProcess }

// FaultOfClock returns the entry of a schedule for a fault of the clock.
func FaultOfClock(f wire.ClockFault) engine.Fault {
	return engine.Fault{Point: f.ClockPoint.String(), Delay: f.Length}
}

// MaxRecordedSteps bounds the memory of a repetition, which keeps every revision of every object.
const MaxRecordedSteps = 200_000
