package engine_test

import (
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/lockstep"
)

// The server answers again as soon as an outage ends, but the fault is healed only when the clients have had their
// time to reconnect.
func TestOutageHealsAfterTheRecovery(t *testing.T) {
	const lasts = 5 * time.Second
	for _, recovery := range []time.Duration{0, ms, 40 * time.Second} {
		t.Run(recovery.String(), func(t *testing.T) {
			stop := do(func(d *engine.Decision) engine.Outcome { return d.StopServer(lasts, recovery) })
			e, s := newEngine(func(c *engine.Config) { c.Schedule = []engine.Fault{{Point: "a: get Pod x #1", Effect: stop}} })
			// Each request takes a millisecond to reach the server, so the outage begins at 1ms.
			drive(e, map[time.Duration][]lockstep.Arrival{
				0:          {request(1, "a", "/Pod/x")},
				lasts - ms: {request(2, "a", "/Pod/x")},
				lasts:      {request(3, "a", "/Pod/x")},
			}, time.Minute)
			want(t, "requests that the server answered", s.served, 1)
			want(t, "healed at", e.Healed(), ms+lasts+recovery)
		})
	}
}
