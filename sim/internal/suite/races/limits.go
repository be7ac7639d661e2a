package races

import (
	"cmp"
	"time"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

// limits keep the faults of a test small beside its own time limits. A test that merely runs out of time shows no race.
type limits struct {
	// short reorders adjacent operations, and long outlasts one interval of the test's polling.
	short, long time.Duration
	// allowance is for how long anything may be late between two writes of the test.
	allowance time.Duration
}

const (
	shortDelay = 20 * time.Millisecond
	// usualDelay and maxDelay bound limits.long, where the test's time limit allows as much.
	usualDelay, maxDelay = 300 * time.Millisecond, 3 * time.Second
	// assumedLimit stands for the time limit of a test that does not wait with Gomega.
	assumedLimit = 3 * time.Second
)

// Room returns the delay that outlasts a test's polling, and what its time limit allows for one delay and for all together.
func Room(w wire.Waits) (outlasting, longest, total time.Duration) {
	limit := cmp.Or(w.ShortestLimit, assumedLimit)
	return max(usualDelay, w.LongestInterval*6/5), min(limit*3/10, maxDelay), limit * 13 / 20
}

func limitsOf(w wire.Waits) limits {
	outlasting, longest, total := Room(w)
	long := max(min(outlasting, longest).Truncate(time.Millisecond), time.Millisecond)
	return limits{short: min(shortDelay, long), long: long, allowance: min(total, 5*long)}
}

// restrain returns a rule that stays within the allowance. Delays that overlap count once.
func (l limits) restrain(rule suite.Rule) suite.Rule {
	var used, lateUntil time.Duration
	return func(o *suite.Operation) engine.Fault {
		if o.ByTest() && o.IsWrite() {
			used = max(lateUntil-o.Raised, 0)
		}
		f := rule(o)
		extra := max(o.Raised+f.Lasts()-max(lateUntil, o.Raised), 0)
		if extra > 0 && used+extra > l.allowance {
			return engine.Fault{}
		}
		used, lateUntil = used+extra, max(lateUntil, o.Raised+f.Lasts())
		return f
	}
}
