package fault

import (
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

func TestRepeat(t *testing.T) {
	check(t, want{
		entry: "repeat: 1s", effect: Repeat(time.Second),
		text:  "happens again 1s later",
		at:    "user: create #1",
		steps: append(but(4, reference[4]), "1.01s user: create #2: ok", "1.012s ctl: deliver Pod ADDED #2: delivered"),
		tried: []string{"user: patch Pod a #1"},
		less:  []engine.Effect{Repeat(5 * time.Millisecond), Repeat(20 * time.Millisecond), Repeat(100 * time.Millisecond), Repeat(500 * time.Millisecond)},
	})
}
