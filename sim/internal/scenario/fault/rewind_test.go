package fault

import (
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

func TestRewind(t *testing.T) {
	check(t, want{
		entry: "rewind: 20ms", effect: Rewind(20 * time.Millisecond),
		text:  "is executed, and then its process crashes and restarts, listing the stale state of 20ms before the crash",
		at:    "ctl: update Pod a #1",
		steps: but(4, "21ms ctl: update Pod a #1: killed"),
		less:  []engine.Effect{Crash{When: After, Restart: 5 * time.Second}},
	})
	if got := refused(t, "{point: p, rewind: 1s}"); !strings.Contains(got, "rewind: a stale read needs several kube-apiserver replicas") {
		t.Errorf("with one API server: got %q", got)
	}
}
