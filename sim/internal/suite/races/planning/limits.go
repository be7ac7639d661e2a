package planning

import (
	"cmp"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// FaultLimits keep the faults of a test small beside its own time limits. A test that merely runs out of time shows no race.
type FaultLimits struct {
	// Short reorders adjacent operations, and Long outlasts one interval of the test's polling.
	Short, Long time.Duration
	// Allowance is for how long anything may be late between two writes of the test.
	Allowance time.Duration
}

const (
	// ShortDelay suffices to reorder two adjacent operations.
	ShortDelay = 20 * time.Millisecond
	// UsualDelay is the least for FaultLimits.Long, where the test's time limit allows as much.
	UsualDelay = 300 * time.Millisecond
	// MaxDelay is the most for FaultLimits.Long.
	MaxDelay = 3 * time.Second
	// assumedLimit stands for the time limit of a test that does not wait with Gomega.
	assumedLimit = 3 * time.Second
	// unknownLimit stands for time limits that Gomega does not report. Hardly any test of a controller has a shorter one.
	unknownLimit = 100 * time.Millisecond
)

// RoomForDelays returns the delay that outlasts a test's polling, and what its time limit allows for one delay and for all together.
func RoomForDelays(w wire.Waits) (outlasting, longest, total time.Duration) {
	limit := cmp.Or(w.ShortestLimit, assumedLimit)
	if w.AreUnknown {
		limit = min(limit, unknownLimit)
	}
	return max(UsualDelay, w.LongestInterval*6/5), min(limit*3/10, MaxDelay), limit * 13 / 20
}

// LimitsOf returns the limits for a test that waits in a certain way.
func LimitsOf(w wire.Waits) FaultLimits {
	outlasting, longest, total := RoomForDelays(w)
	long := max(min(outlasting, longest).Truncate(time.Millisecond), time.Millisecond)
	return FaultLimits{Short: min(ShortDelay, long), Long: long, Allowance: min(total, 5*long)}
}

// Restrain returns a rule that stays within the allowance. Delays that overlap count once.
func (l FaultLimits) Restrain(rule suite.Rule) suite.Rule {
	var used, lateUntil time.Duration
	return func(o *suite.Operation) engine.Fault {
		if o.ByTest() && o.IsWrite() {
			used = max(lateUntil-o.Raised, 0)
		}
		f := rule(o)
		extra := max(o.Raised+f.Lasts()-max(lateUntil, o.Raised), 0)
		if extra > 0 && used+extra > l.Allowance {
			return engine.Fault{}
		}
		used, lateUntil = used+extra, max(lateUntil, o.Raised+f.Lasts())
		return f
	}
}

// BriefStall lets all other goroutines run until they block, and lets hardly any timer fire.
const BriefStall = time.Millisecond
