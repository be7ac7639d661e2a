package simulator

import (
	"cmp"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// After schedules a further step of a timeline event, such as one eviction of a drain. If the step
// succeeds, the deadlines that follow the last timeline event count from it.
func (u user) After(p engine.Point, delay time.Duration, do func() error) {
	p.Process = cmp.Or(p.Process, engine.User)
	u.Engine.After(p, delay, func() engine.Outcome {
		before := u.API.Version()
		if err := do(); err != nil {
			return engine.Outcome{Text: err.Error()}
		}
		u.timeline.last = u.Engine.Elapsed()
		out := engine.Outcome{Text: engine.OutcomeOK}
		if after := u.API.Version(); after != before {
			out.Version = after
		}
		return out
	})
}
