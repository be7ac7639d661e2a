package environment

import (
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// A followingGate is a gate whose time of day follows that of the test binary, as it would on one machine.
type followingGate struct {
	engine.Gate
	// ahead is RunSetting.ClockAhead.
	ahead *time.Duration
}

// Wall implements engine.Clock.
func (g followingGate) Wall() time.Time {
	if g.ahead == nil {
		return g.Gate.Wall()
	}
	return g.Gate.Wall().Add(*g.ahead)
}
