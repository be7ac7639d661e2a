package try

import (
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/lockstep"
)

func TestOnlyAClearGainBeatsAnAttempt(t *testing.T) {
	trouble := []string{"no disk"}
	first := attempt{steps: 1, reached: 100, trouble: trouble}
	for _, test := range []struct {
		name  string
		other attempt
		want  bool
	}{
		{"ready without the error handling", attempt{steps: 1, reached: 90, ready: true}, true},
		{"no problem", attempt{steps: 1, reached: 100}, true},
		{"much more code", attempt{steps: 1, reached: 160, trouble: trouble}, true},
		{"a little more code", attempt{steps: 1, reached: 130, trouble: trouble}, false},
		{"many more steps", attempt{steps: 4000, reached: 100, trouble: trouble}, false},
		{"paused", attempt{steps: 1, reached: 20}, false},
		{"a failed check", attempt{steps: 1, reached: 300, ready: true, failed: 1}, false},
		{"no run", attempt{}, false},
	} {
		if got := test.other.beats(&first); got != test.want {
			t.Errorf("%s: want %v, got %v", test.name, test.want, got)
		}
	}
}

func TestIsOtherCode(t *testing.T) {
	const userActs = 30 * time.Second
	for _, test := range []struct {
		name                string
		startup, old, fresh int
		want                bool
	}{
		{"another implementation that gets stuck early", 50, 0, 6, true},
		{"only another startup", 50, 20, 0, false},
		{"a few branches", 0, 2, 4, false},
		{"a small share", 0, 100, 20, false},
		{"a large feature of a large operator", 0, 500, 40, true},
	} {
		r := &sim.Result{Trace: &engine.Trace{Steps: []engine.Step{{}, {At: userActs, Point: engine.Point{Process: engine.User}}}}}
		known := map[int]bool{}
		for i := range test.startup + test.old + test.fresh {
			b := lockstep.Branch{Number: i}
			if i >= test.startup {
				b.At, known[i] = userActs, i < test.startup+test.old
			}
			r.Branches = append(r.Branches, b, b) // a restarted process takes its branches again
		}
		if got := isOtherCode(r, known); got != test.want {
			t.Errorf("%s: want %v, got %v", test.name, test.want, got)
		}
	}
}
