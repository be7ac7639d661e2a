package engine_test

import (
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

func TestInjectGivesTheRunOfTheSameSchedule(t *testing.T) {
	run := func(configure func(*engine.Config)) ([]string, uint64) {
		e, _ := newEngine(configure)
		log := drive(e, map[time.Duration][]protocol.Arrival{0: {request(1, "a", "/Pod/x"), request(2, "a", "/Pod/y"), request(3, "a", "/Pod/x")}}, time.Minute)
		return log, e.Trace().Hash
	}
	const point = "a: get Pod x #2"
	for name, f := range map[string]engine.Fault{"no fault": {}, "a delay": {Delay: time.Second}, "an error": {Effect: do(lose)}} {
		t.Run(name, func(t *testing.T) {
			var asked []string
			actions, hash := run(func(c *engine.Config) {
				c.Inject = func(p engine.Point, r *engine.Request) engine.Fault {
					if r != nil {
						asked = append(asked, p.String()+" "+r.Path)
					}
					return map[string]engine.Fault{point: f}[p.String()]
				}
			})
			scheduled, scheduledHash := run(func(c *engine.Config) {
				if f != (engine.Fault{}) {
					c.Schedule = []engine.Fault{{Point: point, Delay: f.Delay, Effect: f.Effect}}
				}
			})
			want(t, "requests", asked, []string{"a: get Pod x #1 /Pod/x", "a: get Pod y #1 /Pod/y", point + " /Pod/x"})
			want(t, "actions", actions, scheduled)
			want(t, "hash", hash, scheduledHash)
		})
	}
}
