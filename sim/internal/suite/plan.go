package suite

import (
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/naming"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
	"github.com/vmreplay/vmreplay/sim/story/fault"
)

// A FaultPlan makes an Invocation a run of a search. In such a run each operation belongs to one test: see package naming.
type FaultPlan struct {
	wire.SearchSettings
	// Goroutines, if not 0, seeds a random order of goroutines.
	Goroutines uint64
	// Faults holds the schedule of each test, by name. Its points are those of Operation.Point, or name stalls: see IsStall.
	Faults map[string]fault.Schedule
	// Rules choose the faults at all other points.
	Rules map[string]Rule
	// Until, if set, ends the run when the test of this name has failed, or when it and all parallel tests have ended.
	Until string
	// AwaitsRetries lets a spec that has failed run to its end in spite of Until. If a later attempt passes, the spec gets
	// the operations and the blocks of all attempts.
	AwaitsRetries bool
	// MaxOperations, if not 0, abandons a longer run.
	MaxOperations int
	// Enough, if not 0, ends the run with the first test that ends after that many operations.
	Enough int
	// Shown, if not nil, names the only tests that keep their operations and their parts of the trace, together with their
	// subtests. Memory then does not grow with the suite.
	Shown []string
	// FailsAny lets a fault fail any request, whatever Operation.MayFail says.
	FailsAny bool
	// KeepsPassed keeps the operations of the tests that pass too, and KeepsTrace sets TestRun.Trace.
	KeepsPassed, KeepsTrace bool
	// KeepsPanics adds the recovered panics of controllers to that trace.
	KeepsPanics bool

	// dropsBodies leaves the bodies of successful requests out of that trace.
	dropsBodies bool
}

// A Rule returns the fault of an operation that has just been raised, without its Point. It returns the zero value for none.
type Rule func(*Operation) engine.Fault

// A TestRun is what happened in a test, outside its subtests and specs, until its first failure.
type TestRun struct {
	wire.Test
	// Parents names the Go tests around the test, outermost first.
	Parents []string
	// HasSpecs reports that this is the Go test which runs Ginkgo.
	HasSpecs bool
	// IsParallel reports that the test has called Parallel in a run whose tests may overlap. Resumed is when that call has
	// returned, or 0. Queued is as in wire.TestProgress.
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
	// Errors are kept whenever Operations are.
	Errors []ReconcileError
	// Faults lists the faults that were injected. As FaultPlan.Faults, they give the same run as the rules that chose them.
	Faults fault.Schedule
	// Stalls describes the stalls among those faults. Sync is nil unless the plan has surveyed or stalled the test, and
	// also after a crash.
	Stalls []wire.AppliedStall
	Sync   *wire.SyncSummary
	// Trace is the whole trace of the cluster that the test has used last.
	Trace *engine.Trace
	// Blocks holds the blocks of statements that ran during the test and the set-up before it, if the binary has counters.
	Blocks []uint64
}

// A ReconcileError is an error that a reconciler has returned to controller-runtime.
type ReconcileError struct {
	// Worker is as in Operation.
	Worker string
	Text   string
	At     time.Duration
}

// VerbRead is the verb of a get or list that controller-runtime's cache has served. It takes no fault.
const VerbRead = "read"

// Leftover is the Object of a Point about something that an earlier test has created.
const Leftover = naming.Leftover

// An Operation is a request, a watch event or a read from a cache.
type Operation struct {
	// Point names the operation within its test: "controller: create Pod #2". It has no object name, because suites draw
	// their names at random. Operations on the objects of earlier tests are counted apart.
	Point engine.Point
	// Step is the point of the same operation in TestRun.Trace.
	Step engine.Point
	// Cluster is the trace of the cluster that has served the operation, if FaultPlan.KeepsTrace is set. A read from a cache has none.
	Cluster *engine.Trace
	// Object has no name for a list, and for a create that generates one.
	Object engine.Ref
	// Origin is never nil. It is empty for a watch event.
	*wire.Origin
	// Worker is the reconcile that has made an executed request or a read: its queue, a space and its key. It may be empty.
	Worker string
	// At is when the operation was executed, or 0 if it never was.
	Raised, At time.Duration
	Status     int
	// Version is the resourceVersion that was read, written or delivered.
	Version uint64
	Changes []engine.Change
	// Fault has no Point if none was injected.
	Fault engine.Fault
}

// IsEvent reports whether the operation delivers a watch event.
func (o *Operation) IsEvent() bool { return o.Point.Verb == engine.VerbDeliver }

// IsWrite reports whether the operation is a request to change objects.
func (o *Operation) IsWrite() bool { return engine.IsWrite(o.Point.Verb) }

// ByTest reports whether the test itself makes the request or the read.
func (o *Operation) ByTest() bool { return o.Actor == wire.ActorTest }

// MayFail reports whether a fault may fail the operation: only a controller's write, which its queue can retry.
func (o *Operation) MayFail() bool {
	return naming.MayFail(o.Point.Verb, o.Object.Kind, o.Origin)
}

// IsError reports whether a fault fails a request, as opposed to making something late.
func IsError(f engine.Fault) bool {
	_, isLate := f.Effect.(fault.LateReply)
	return f.Effect != nil && !isLate
}

// Test returns the run of the test with a name, or nil. Of several tests with one name, it prefers one that has failed.
func (r *SuiteResult) Test(name string) *TestRun {
	i := slices.IndexFunc(r.Tests, func(t *TestRun) bool { return t.Name == name && t.Failure != nil })
	if i < 0 {
		i = slices.IndexFunc(r.Tests, func(t *TestRun) bool { return t.Name == name })
	}
	if i < 0 {
		return nil
	}
	return r.Tests[i]
}

func (c *Invocation) keepsTrace() bool { return c.Plan != nil && c.Plan.KeepsTrace }
