package fault

import (
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

func TestLateReply(t *testing.T) {
	const at, ms = "ctl: update Pod a #1", time.Millisecond
	check(t, want{
		entry: "lateReply: 20ms", effect: LateReply(20 * ms),
		text:  "is executed, but its reply arrives 20ms later",
		at:    at,
		steps: but(4, "21ms "+at+": 200", "41ms ctl: answer Pod a update #1: ok"),
		less:  []engine.Effect{LateReply(5 * ms)},
	})
}
