package fault

import (
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

func TestInFlight(t *testing.T) {
	const at, ms = "ctl: update Pod a #1", time.Millisecond
	check(t, want{
		entry: "inFlight: timeout", effect: InFlight{Client: TimesOut},
		text:  "times out with 504, but is executed anyway",
		at:    at,
		steps: but(4, "21ms "+at+": 504 Timeout", "21ms ctl: commit Pod a update #1: 200"),
		tried: []string{at},
	})
	check(t, want{
		entry: "inFlight: crash, commitAfter: 20ms", effect: InFlight{Dies, 20 * ms},
		text:  "is in flight when its process crashes, and is executed 20ms later",
		at:    at,
		steps: but(4, "21ms "+at+": killed", "41ms ctl: commit Pod a update #1: 200"),
		less:  []engine.Effect{InFlight{Dies, 0}, InFlight{Dies, 5 * ms}},
	})
	check(t, want{
		entry: "inFlight: hang, commitAfter: 20ms", effect: InFlight{Hangs, 20 * ms},
		text:  "hangs at the API server, and is executed 20ms later even if the client has given up",
		at:    at,
		steps: but(4, "21ms "+at+": in flight", "41ms ctl: commit Pod a update #1: 200"),
		less:  []engine.Effect{InFlight{Hangs, 5 * ms}},
	})
}
