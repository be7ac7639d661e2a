package fault

import (
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

func TestStale(t *testing.T) {
	check(t, want{
		entry: "stale: 30s", effect: Stale(30 * time.Second),
		text:  "returns state that is 30s old",
		at:    "ctl: list Pod #1",
		steps: []string{reference[0], reference[1], reference[2], reference[4], "30.001s ctl: deliver Pod ADDED #1: delivered"},
		tried: []string{"ctl: list Pod #1"},
		less: []engine.Effect{
			Stale(5 * time.Millisecond), Stale(20 * time.Millisecond), Stale(100 * time.Millisecond), Stale(500 * time.Millisecond),
			Stale(time.Second), Stale(5 * time.Second), Stale(20 * time.Second),
		},
	})
}
