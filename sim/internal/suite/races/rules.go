package races

import (
	"time"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/search/nearby"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/story/fault"
)

// A matcher selects operations.
type matcher func(*suite.Operation) bool

func isEvent(o *suite.Operation) bool     { return o.IsEvent() }
func byTest(o *suite.Operation) bool      { return o.ByTest() }
func isTestWrite(o *suite.Operation) bool { return o.ByTest() && o.IsWrite() }
func isTestRead(o *suite.Operation) bool  { return o.ByTest() && !o.IsWrite() }

// isTestUpdate matches the writes of a test that rely on what it has read: the object may have changed or gone since.
func isTestUpdate(o *suite.Operation) bool { return isTestWrite(o) && o.Point.Verb != "create" }

func isControllerWrite(o *suite.Operation) bool { return !o.ByTest() && o.IsWrite() }

// named matches every occurrence of a point.
func named(p engine.Point) matcher {
	p.N = 0
	return func(o *suite.Operation) bool {
		other := o.Point
		other.N = 0
		return other == p
	}
}

func at(p engine.Point) matcher { return func(o *suite.Operation) bool { return o.Point == p } }

// resembles matches the operations with the sender and the kind of a fault's point, and with its verb or any other write.
func resembles(f engine.Fault) matcher {
	return func(o *suite.Operation) bool { return nearby.Resembles(f, o.Point) }
}

func (m matcher) gets(f engine.Fault) suite.Rule {
	return func(o *suite.Operation) engine.Fault {
		if m(o) {
			return f
		}
		return engine.Fault{}
	}
}

func late(m matcher, by time.Duration) suite.Rule { return m.gets(engine.Fault{Delay: by}) }

// answeredLate stalls the sender of a write after the write has taken effect.
func answeredLate(m matcher, by time.Duration) suite.Rule {
	return m.gets(engine.Fault{Effect: fault.LateReply(by)})
}

// either returns the fault of the first rule that has one.
func either(rules ...suite.Rule) suite.Rule {
	return func(o *suite.Operation) engine.Fault {
		for _, rule := range rules {
			if f := rule(o); f != (engine.Fault{}) {
				return f
			}
		}
		return engine.Fault{}
	}
}

// during limits a matcher to some time from its first match on. The result serves one run.
func during(m matcher, length time.Duration) matcher {
	var first time.Duration
	return func(o *suite.Operation) bool {
		if !m(o) {
			return false
		}
		if first == 0 {
			first = o.Raised
		}
		return o.Raised-first < length
	}
}
