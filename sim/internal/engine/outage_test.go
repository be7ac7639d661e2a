package engine_test

import (
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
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
			drive(e, map[time.Duration][]protocol.Arrival{
				0:          {request(1, "a", "/Pod/x")},
				lasts - ms: {request(2, "a", "/Pod/x")},
				lasts:      {request(3, "a", "/Pod/x")},
			}, time.Minute)
			want(t, "requests that the server answered", s.served, 1)
			want(t, "healed at", e.Healed(), ms+lasts+recovery)
		})
	}
}

// A restarted server has no history, so only a watch that has missed nothing can resume.
func TestWhichWatchesResumeAfterAnOutage(t *testing.T) {
	for query, served := range map[string]int{
		"resourceVersion=6": 0, "resourceVersion=7": 1, "resourceVersion=0": 1, "resourceVersion=6&sendInitialEvents=true": 1,
	} {
		stop := do(func(d *engine.Decision) engine.Outcome { return d.StopServer(time.Second, 0) })
		e, s := newEngine(func(c *engine.Config) { c.Schedule = []engine.Fault{{Point: "a: get Pod x #1", Effect: stop}} })
		e.Committed(engine.Change{After: revision{version: 7}})
		drive(e, map[time.Duration][]protocol.Arrival{
			0:               {request(1, "a", "/Pod/x")},
			2 * time.Second: {request(2, "a", "/Pod/watch/?"+query)},
		}, time.Minute)
		want(t, "requests that the server answered for "+query, s.served, served)
	}
}
