package fault

import (
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

func TestCrash(t *testing.T) {
	check(t, want{
		entry: "crash: after, restart: 1s", effect: Crash{When: After, Restart: time.Second},
		text:  "is executed, and then its process crashes and restarts 1s later",
		at:    "ctl: update Pod a #1",
		steps: but(4, "21ms ctl: update Pod a #1: killed"),
		tried: []string{"ctl: update Pod a #1", "ctl: update Lease a #1", "ctl: call dns #1"},
	})
	check(t, want{
		entry: "crash: after, restart: 1s, stale: 30s", effect: Crash{After, time.Second, 30 * time.Second},
		text:  "is executed, and then its process crashes and restarts 1s later, listing state that is 30s old",
		at:    "ctl: update Pod a #1",
		steps: but(4, "21ms ctl: update Pod a #1: killed"),
		tried: []string{"ctl: update Pod a #1"},
		less: []engine.Effect{
			Crash{After, time.Second, 0},
			Crash{After, time.Second, 5 * time.Millisecond}, Crash{After, time.Second, 20 * time.Millisecond}, Crash{After, time.Second, 100 * time.Millisecond},
			Crash{After, time.Second, 500 * time.Millisecond}, Crash{After, time.Second, time.Second}, Crash{After, time.Second, 5 * time.Second}, Crash{After, time.Second, 20 * time.Second},
		},
	})
}
