package fault

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

func TestStatus(t *testing.T) {
	check(t, want{
		entry: "status: 409", effect: Status(409),
		text:  "is refused with 409 Conflict",
		at:    "ctl: update Pod a #1",
		steps: but(4, "21ms ctl: update Pod a #1: 409 Conflict"),
		less:  []engine.Effect{Status(500)},
	})
}

// A search tries 500 on a write in its first round, and no status that a real server sends only with
// other effects.
func TestSearchedStatuses(t *testing.T) {
	turns := map[Status]int{}
	for _, trial := range (Moment{Point: engine.Point{Process: "ctl", Verb: "update", Kind: "Pod", Object: "a", N: 1}}).Try() {
		if status, ok := trial.Effect.(Status); ok {
			turns[status] = trial.Turn
		}
	}
	same(t, "turns", map[Status]int{500: 0, 403: 3}, turns)
}
