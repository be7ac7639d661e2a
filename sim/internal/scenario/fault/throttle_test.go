package fault

import (
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

func TestThrottle(t *testing.T) {
	check(t, want{
		entry: "throttle: 20ms", effect: Throttle(20 * time.Millisecond),
		text:  "is refused with 429 Too Many Requests, as are its retries for 20ms",
		at:    "ctl: update Pod a #1",
		steps: but(4, "21ms ctl: update Pod a #1: 429 TooManyRequests"),
		less:  []engine.Effect{Throttle(5 * time.Millisecond)},
	})
	same(t, "tried at", []string{"ctl: get /apis #1", "ctl: list Pod #1", "ctl: update Pod a #1"}, triedAt(Throttle(pastRetries)))
}
