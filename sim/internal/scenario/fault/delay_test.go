package fault

import (
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

func TestDelay(t *testing.T) {
	f := engine.Fault{Point: "ctl: deliver Pod ADDED #1", Delay: time.Second}
	same(t, "text", "comes 1s late", Text(f))
	same(t, "steps", []string{reference[0], reference[1], reference[2], reference[4], "1.012s ctl: deliver Pod ADDED #1: delivered"}, stepsWith(t, f))
}
