package fault

import (
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

func TestClock(t *testing.T) {
	check(t, want{
		entry: "clock: -30s", effect: Clock(-30 * time.Second),
		text:  "runs with its process's clock 30s behind from then on",
		at:    "ctl: list Pod #1",
		steps: reference,
		tried: []string{"ctl: start #1"},
		less: []engine.Effect{
			Clock(-5 * time.Millisecond), Clock(-20 * time.Millisecond), Clock(-100 * time.Millisecond), Clock(-500 * time.Millisecond),
			Clock(-time.Second), Clock(-5 * time.Second), Clock(-20 * time.Second),
		},
	})
}
