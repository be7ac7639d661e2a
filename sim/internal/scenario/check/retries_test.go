package check

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/capability"
)

func TestChecksOfQueuesThatCannotBeTraced(t *testing.T) {
	backoff := &Backoff{Limiter: Limiter{Process: "c", Queue: "widgets", Key: "d/m", First: 5 * ms, Factor: 2}}
	for _, demand := range []Demand{backoff, &RetriesBackOff{}} {
		for _, wrapsOwnQueue := range []bool{false, true} {
			r := newRun(t, Check{Name: "c", Demand: demand}).start()
			r.trace.MissingCapabilities = []engine.Note{{Process: "c", Text: string(capability.QueueTracing)}}
			if wrapsOwnQueue {
				q := &queue{trace: &r.trace}
				q.fail(0)
				q.fail(5 * ms)
			}
			if got := r.finish(10 * s)[0]; !got.OK || got.Vacuous == wrapsOwnQueue {
				t.Errorf("%T, wraps its own queue: %v: got %+v", demand, wrapsOwnQueue, got)
			}
		}
	}
}
