package cause

import (
	"slices"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
)

func TestFailsInEveryRetry(t *testing.T) {
	requests := func(verb, name, outcome string, seconds ...time.Duration) (all []engine.Step) {
		for _, at := range seconds {
			all = append(all, engine.Step{
				Point: engine.Point{Process: "op", Verb: verb, Kind: "Service", Object: name}, At: at * time.Second, Outcome: outcome,
				Exchange: &engine.Exchange{Callers: []string{"c/c.go:24 sync"}},
			})
		}
		return all
	}
	rejected := func(seconds ...time.Duration) []engine.Step {
		return requests("update", "web", "422 Invalid", seconds...)
	}
	accepted := func(name string, at time.Duration) []engine.Step { return requests("update", name, "200", at) }
	backOff := rejected(100, 101, 103, 107, 115, 131) // the next retry is due at 163 s
	for _, test := range []struct {
		name  string
		steps []engine.Step
		// checked is the second in which the check fails.
		checked time.Duration
		want    bool
	}{
		{"the next retry is not due yet", backOff, 162, true},
		{"an event may have doubled the delay", backOff, 193, true},
		{"the retry is overdue", backOff, 194, false},
		{"a fixed period", rejected(100, 110, 120), 129, true},
		{"only two failures", rejected(100, 110), 111, false},
		{"only two failures since a success", slices.Concat(rejected(10, 20), accepted("web", 30), rejected(100, 110)), 111, false},
		{"three failures since a success", slices.Concat(accepted("web", 30), rejected(100, 101, 103)), 106, true},
		{"the failures before a success add no delay", slices.Concat(rejected(10), accepted("web", 30), rejected(100, 101, 103)), 120, false},
		{"the write of another object succeeds", slices.Concat(rejected(100, 101), accepted("db", 102), rejected(103)), 106, true},
		{"a read", requests("get", "web", "404 NotFound", 100, 101, 103), 106, false},
	} {
		t.Run(test.name, func(t *testing.T) {
			for i := range test.steps {
				test.steps[i].Point.N = i + 1
			}
			q := omissionInquiry{&inquiry{
				TracedFailure: TracedFailure{Check: &check.Result{At: test.checked * time.Second}},
				program:       newProgram(map[string]bool{"op": true}, &engine.Trace{Steps: test.steps}), steps: test.steps,
			}}
			if got := q.failsInEveryRetry(&test.steps[len(test.steps)-1]); got != test.want {
				t.Errorf("got %t, want %t", got, test.want)
			}
		})
	}
}
