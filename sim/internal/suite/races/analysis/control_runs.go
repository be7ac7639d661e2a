package analysis

import (
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/capability"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// GetsFurther reports whether a control run passes the assertion that has failed. The control may break a later one.
func (a *FailureAnalysis) GetsFurther(t *suite.TestRun) bool {
	if t.Failure == nil {
		return t.State == wire.Passed
	}
	return !a.FailsAgain(t) && len(runquery.AcceptedWrites(t)) > len(runquery.AcceptedWrites(a.Failing))
}

// Paused makes the failed assertion patient, whichever library it uses: the reply to the test's last write before the
// failure is late. A test without a write waits before its first request.
func (a *FailureAnalysis) Paused(s races.Schedule, length time.Duration) races.Schedule {
	at := runquery.PausedOperation(a.Failing)
	switch {
	case at == nil || length == 0:
		return s
	case at.IsWrite():
		return s.WithFault(engine.Fault{Point: at.Point.String(), Effect: fault.LateReply(length)})
	}
	return s.WithFault(engine.Fault{Point: at.Point.String(), Delay: length})
}

// ShortPause is a little longer than the delays of the schedule.
func (a *FailureAnalysis) ShortPause() time.Duration {
	return runquery.Rounded(min(a.Schedule.TotalDelay()+planning.UsualDelay, Patience/3))
}

// Resynced runs a schedule in which the keys of a scope are enqueued again at some time. The result is empty if the binary
// cannot do that.
func (a *FailureAnalysis) Resynced(s races.Schedule, at time.Duration, scope wire.ResyncScope) *suite.TestRun {
	if a.Result.Missing.Contains(capability.Resync) {
		a.LacksResync = true
		return &suite.TestRun{}
	}
	resynced := a.TestIn(a.RunChanged(s, Resyncing(at, scope)))
	if a.GetsFurther(resynced) && a.RepairingWrites == nil {
		a.RepairingWrites = runquery.EditsSince(resynced.Operations, at)
	}
	return resynced
}

// Resyncing returns the change that Resynced makes to a run.
func Resyncing(at time.Duration, scope wire.ResyncScope) func(*suite.Invocation) {
	return func(c *suite.Invocation) {
		c.Plan.ResyncAt = at
		c.Plan.ResyncScope = scope
	}
}

// Patience is how long a test waits in a control run before a state counts as staying wrong.
const Patience = 30 * time.Second

// MaxEarlyReads is how many of the reads before a wrong write are suspected.
const MaxEarlyReads = 3
