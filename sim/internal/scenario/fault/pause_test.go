package fault

import (
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

func TestPause(t *testing.T) {
	check(t, want{
		entry: "pause: 20s", effect: Pause(20 * time.Second),
		text:  "waits while its process is cut off from the network for 20s",
		at:    "ctl: deliver Pod ADDED #1",
		steps: []string{reference[0], reference[1], reference[2], "20.012s ctl: deliver Pod ADDED #1: delivered", "20.012s ctl: update Pod a #1: 200"},
		tried: []string{"ctl: update Pod a #1", "ctl: call dns #1"},
		less: []engine.Effect{
			Pause(5 * time.Millisecond), Pause(20 * time.Millisecond), Pause(100 * time.Millisecond), Pause(500 * time.Millisecond), Pause(time.Second), Pause(5 * time.Second),
		},
	})
}
