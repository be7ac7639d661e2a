package confirm

import (
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

func TestFullLength(t *testing.T) {
	for name, c := range map[string]struct{ end, want time.Duration }{
		"stopped by a hot loop":  {33 * time.Second, 5 * time.Minute},
		"extended by its faults": {6 * time.Minute, 6 * time.Minute},
	} {
		simulated := recorded("", func(r *run.Result) { r.Scenario.Until, r.Trace.End = 5*time.Minute, c.end })
		if got := fullLength(simulated); got != c.want {
			t.Errorf("%s: expected %v, found %v", name, c.want, got)
		}
	}
}
