package environment

import (
	"time"

	"github.com/vmreplay/vmreplay/sim/engine"
)

// A followingGate is an engine whose time of day follows that of the test binary, as it would on one machine.
type followingGate struct {
	*engine.Engine
	// ahead is RunSetting.ClockAhead.
	ahead *time.Duration
}

// Wall implements engine.Clock.
func (g followingGate) Wall() time.Time {
	if g.ahead == nil {
		return g.Engine.Wall()
	}
	return g.Engine.Wall().Add(*g.ahead)
}
