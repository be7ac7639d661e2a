package runquery

import (
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/search/similar"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
)

// FeedsCache matches the operations whose delay makes a cache stale.
func FeedsCache(o *suite.Operation) bool { return o.IsEvent() || o.Point.Verb == "watch" }

// A OperationMatcher selects operations.
type OperationMatcher func(*suite.Operation) bool

// IsEvent matches watch events.
func IsEvent(o *suite.Operation) bool { return o.IsEvent() }

// ByTest matches the test's own requests and reads.
func ByTest(o *suite.Operation) bool { return o.ByTest() }

// IsTestWrite matches the test's own writes.
func IsTestWrite(o *suite.Operation) bool { return o.ByTest() && o.IsWrite() }

// IsTestRead matches the test's own reads, from the API server or from a cache.
func IsTestRead(o *suite.Operation) bool { return o.ByTest() && !o.IsWrite() }

// IsTestUpdate matches the writes of a test that rely on what it has read: the object may have changed or gone since.
func IsTestUpdate(o *suite.Operation) bool { return IsTestWrite(o) && o.Point.Verb != "create" }

// IsControllerWrite matches the writes of everything but the test.
func IsControllerWrite(o *suite.Operation) bool { return !o.ByTest() && o.IsWrite() }

// Named matches every occurrence of a point.
func Named(p engine.Point) OperationMatcher {
	p.N = 0
	return func(o *suite.Operation) bool {
		other := o.Point
		other.N = 0
		return other == p
	}
}

// At matches the operation at one point.
func At(p engine.Point) OperationMatcher {
	return func(o *suite.Operation) bool { return o.Point == p }
}

// Resembles matches the operations with the sender and the kind of a fault's point, and with its verb or any other write.
func Resembles(f engine.Fault) OperationMatcher {
	return func(o *suite.Operation) bool { return similar.Resembles(f, o.Point) }
}
