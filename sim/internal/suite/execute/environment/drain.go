package environment

import (
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// DrainAPIServer implements wire.APIServerDrains. If the server has watches to wait for, it refuses all other requests from
// now on.
func (e *SimulatedEnvironment) DrainAPIServer(s *wire.Server, now time.Duration) (_ []protocol.Action, isWatched bool) {
	isAwaited := func(c connection) bool {
		hasTimedOut := c.timeout > 0 && c.began+c.timeout <= now
		return c.address == s.Address && c.isWatch && c.began <= now-s.ClosedFor && !hasTimedOut
	}
	for _, c := range e.open {
		if isAwaited(c) {
			e.removeInstance(s.Address)
			return e.disconnect(func(c connection) bool { return c.address == s.Address && !isAwaited(c) }), true
		}
	}
	return nil, false
}
