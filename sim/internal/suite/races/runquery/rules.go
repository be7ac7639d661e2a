package runquery

import (
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
)

// Gets returns the rule that gives a fault to every matching operation.
func (m OperationMatcher) Gets(f engine.Fault) suite.Rule {
	return func(o *suite.Operation) engine.Fault {
		if m(o) {
			return f
		}
		return engine.Fault{}
	}
}

// Late returns the rule that delays every matching operation.
func Late(m OperationMatcher, by time.Duration) suite.Rule { return m.Gets(engine.Fault{Delay: by}) }

// AnsweredLate stalls the sender of a write after the write has taken effect.
func AnsweredLate(m OperationMatcher, by time.Duration) suite.Rule {
	return m.Gets(engine.Fault{Effect: fault.LateReply(by)})
}

// Either returns the fault of the first rule that has one.
func Either(rules ...suite.Rule) suite.Rule {
	return func(o *suite.Operation) engine.Fault {
		for _, rule := range rules {
			if f := rule(o); f != (engine.Fault{}) {
				return f
			}
		}
		return engine.Fault{}
	}
}

// During limits a matcher to some time from its first match on. The result serves one run.
func During(m OperationMatcher, length time.Duration) OperationMatcher {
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
