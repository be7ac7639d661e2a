package suite

import (
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/naming"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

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
	// FindsNothing reports that a cache lacks the object of a read, or has no object for a list.
	FindsNothing bool
	// Version is the resourceVersion that was read, written or delivered.
	Version uint64
	Changes []engine.Change
	// Fault has no Point if none was injected.
	Fault engine.Fault
}

// ParseCacheRead reads the operation of a note of wire.SourceCache.
func ParseCacheRead(op string) (object engine.Ref, findsNothing bool) {
	op, findsNothing = strings.CutSuffix(op, wire.FoundNothing)
	kind, key, _ := strings.Cut(op, " ")
	return engine.ParseKey(kind, key), findsNothing
}

// IsEvent reports whether the operation delivers a watch event.
func (o *Operation) IsEvent() bool { return o.Point.Verb == engine.VerbDeliver }

// IsWrite reports whether the operation is a request to change objects.
func (o *Operation) IsWrite() bool { return engine.IsWrite(o.Point.Verb) }

// ByTest reports whether the test itself makes the request or the read.
func (o *Operation) ByTest() bool { return o.Actor == wire.ActorTest }

// Allows reports whether a search may give the operation a fault. Anything may be late, and an informer survives the end of its watch.
func (o *Operation) Allows(f engine.Fault) bool {
	if _, closesWatch := f.Effect.(fault.Break); closesWatch {
		return o.IsEvent()
	}
	return o.MayFail() || !IsError(f)
}

// MayFail reports whether a fault may fail the operation: only a controller's write, which its queue can retry.
func (o *Operation) MayFail() bool {
	return naming.MayFail(o.Point.Verb, o.Object.Kind, o.Origin)
}
