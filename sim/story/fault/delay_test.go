package fault

import (
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/engine"
)

func TestDelay(t *testing.T) {
	f := engine.Fault{Point: "ctl: deliver Pod ADDED #1", Delay: time.Second}
	same(t, "text", "comes 1s late", Text(f))
	same(t, "steps", []string{baseline[0], baseline[1], baseline[2], baseline[4], "1.012s ctl: deliver Pod ADDED #1: delivered"}, stepsWith(t, f))
}
