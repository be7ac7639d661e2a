package analysis

import (
	"time"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/run/capability"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/recorded"
	"github.com/vmreplay/vmreplay/sim/story/fault"
)

// GetsFurther reports whether a control run passes the assertion that has failed. The control may break a later one.
func (a *FailureAnalysis) GetsFurther(t *suite.TestRun) bool {
	if t.Failure == nil {
		return t.State == wire.Passed
	}
	return !a.FailsAgain(t) && len(recorded.AcceptedWrites(t)) > len(recorded.AcceptedWrites(a.Failing))
}

// Paused makes the failed assertion patient, whichever library it uses: the reply to the test's last write before the
// failure is late. A test without a write waits before its first request.
func (a *FailureAnalysis) Paused(s races.Schedule, length time.Duration) races.Schedule {
	var pause engine.Fault
	if w := recorded.Last(a.Failing.Operations, recorded.IsTestWrite); w != nil {
		pause = engine.Fault{Point: w.Point.String(), Effect: fault.LateReply(length)}
	} else if r := recorded.First(a.Failing.Operations, recorded.IsTestRequest); r != nil {
		pause = engine.Fault{Point: r.Point.String(), Delay: length}
	}
	if pause.Point == "" || length == 0 {
		return s
	}
	return s.WithFault(pause)
}

// Resynced runs a schedule in which the controllers enqueue their keys again at some time. The result is empty if the binary
// cannot do that.
func (a *FailureAnalysis) Resynced(s races.Schedule, at time.Duration) *suite.TestRun {
	if a.Result.Missing.Contains(capability.Resync) {
		return &suite.TestRun{}
	}
	return a.TestIn(a.RunChanged(s, func(c *suite.Invocation) { c.Plan.ResyncAt = at }))
}

// Patience is how long a test waits in a control run before a state counts as staying wrong.
const Patience = 30 * time.Second

// MaxEarlyReads is how many of the reads before a wrong write are suspected.
const MaxEarlyReads = 3
