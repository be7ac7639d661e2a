package fault

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

func TestBreak(t *testing.T) {
	check(t, want{
		entry: "break: gone", effect: Gone,
		text:  "is not sent: the watch closes with 410 Gone, and the client relists",
		at:    "ctl: deliver Pod ADDED #1",
		steps: but(3, "12ms ctl: deliver Pod ADDED #1: watch broken"),
		tried: []string{"ctl: deliver Pod a ADDED #1"},
		less:  []engine.Effect{Again},
	})
}
