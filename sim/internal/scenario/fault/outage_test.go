package fault

import (
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

func TestOutage(t *testing.T) {
	const refused = "21ms ctl: update Pod a #1: API server down"
	outage := Outage(20 * time.Millisecond)
	check(t, want{
		entry: "outage: 20ms", effect: outage,
		text:  "meets an API server outage of 20ms: all watches close, and all requests fail",
		at:    "ctl: update Pod a #1",
		steps: but(4, "21ms ctl: disconnect Pod #1: watch broken", refused),
	})
	same(t, "smaller", []engine.Effect{Outage(time.Second)}, less(Outage(shortOutage)))
	same(t, "at a watch event", []string{reference[0], reference[1], reference[2], "12ms ctl: deliver Pod ADDED #1: watch broken", refused},
		stepsWith(t, engine.Fault{Point: "ctl: deliver Pod ADDED #1", Effect: outage}))
	same(t, "at a timeline event", []string{reference[0], reference[1], "10ms ctl: disconnect Pod #1: watch broken", refused, "30ms user: create #1: ok"},
		stepsWith(t, engine.Fault{Point: "user: create #1", Effect: outage}))
	same(t, "tried at", []string{"ctl: update Pod a #1"}, triedAt(Outage(shortOutage)))
}
