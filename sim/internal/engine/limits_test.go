package engine_test

import (
	"strconv"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// Each step is about a new pod. That raises the limit on steps, unless the pod replaces one that hardly existed.
func TestStepLimitWithNewObjects(t *testing.T) {
	for _, test := range []struct {
		name     string
		every    time.Duration
		replaces bool
		steps    int
	}{
		{"the pods stay", ms, false, 1000},
		{"each pod replaces an old one", 2 * time.Second, true, 1000},
		{"each pod replaces a new one", ms, true, 100},
	} {
		t.Run(test.name, func(t *testing.T) {
			for range 2 {
				e, _ := newEngine(func(c *engine.Config) { c.Limits, c.End = engine.Limits{Steps: 100, PerKey: 20}, time.Hour })
				ref := func(n int) engine.Ref { return engine.Ref{Kind: "Pod", Name: strconv.Itoa(n)} }
				var create func(n int)
				create = func(n int) {
					e.After(engine.Point{Process: "c", Verb: "create", Kind: "Pod", Object: "d/" + ref(n).Name}, test.every, func() engine.Outcome {
						if test.replaces && n > 0 {
							e.Committed(engine.Change{Ref: ref(n - 1), Before: revision{}})
						}
						e.Committed(engine.Change{Ref: ref(n), After: revision{}})
						create(n + 1)
						return engine.Outcome{Text: "201"}
					})
				}
				create(0)
				e.Advance(time.Hour)
				want(t, "cause", e.Stopped().Cause, engine.StopBudget)
				want(t, "steps", len(e.Trace().Steps), test.steps)
			}
		})
	}
}
