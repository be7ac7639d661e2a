package state

import (
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// retried returns a run with 30 attempts of one key. Each makes a request, and ends with the given operations of the queue.
func retried(outcome string, delay func(attempt int) time.Duration, ops ...string) *engine.Trace {
	t, at := &engine.Trace{}, time.Duration(0)
	note := func(op string) {
		t.Notes = append(t.Notes, engine.Note{Process: "operator", Source: "sites", Op: op, Key: "shop", At: at, After: len(t.Steps)})
	}
	for i := range 30 {
		note(protocol.QueueGet)
		t.Steps = append(t.Steps, engine.Step{At: at, Point: engine.Point{Process: "operator", Verb: "update"}, Outcome: outcome})
		for _, op := range append(ops, protocol.QueueDone) {
			note(op)
		}
		at += delay(i)
	}
	return t
}

func TestOnlyAFailingKeyThatRequeuesItselfAtOnceIsABurst(t *testing.T) {
	fixed := func(d time.Duration) func(int) time.Duration { return func(int) time.Duration { return d } }
	const conflict, soon = "409 Conflict", 10 * time.Millisecond
	for name, test := range map[string]struct {
		run  *engine.Trace
		want bool
	}{
		"a short fixed delay":               {retried(conflict, fixed(soon), protocol.QueueAddAfter), true},
		"forgotten before a retry":          {retried(conflict, fixed(soon), protocol.QueueForget, protocol.QueueRateLimited), true},
		"forgotten, with no failed request": {retried("200", fixed(soon), protocol.QueueForget, protocol.QueueRateLimited), true},
		"back-off":                          {retried(conflict, func(i int) time.Duration { return soon << i }, protocol.QueueRateLimited), false},
		"a fixed delay of 100 ms":           {retried(conflict, fixed(100*time.Millisecond), protocol.QueueAddAfter), false},
		"events start the retries":          {retried(conflict, fixed(soon), protocol.QueueRateLimited, protocol.QueueAdd), false},
		"a poll that succeeds":              {retried("200", fixed(soon), protocol.QueueAddAfter), false},
		"a poll for an object":              {retried("404 NotFound", fixed(soon), protocol.QueueAddAfter), false},
	} {
		if got := FirstRetryBurst(test.run); (got != nil) != test.want || got != nil && (test.run.Steps[0].Failed() != (got.Failed == BurstRetries-1) || got.To-got.From != BurstRetries*soon) {
			t.Errorf("%s: got %+v, want a burst: %t", name, got, test.want)
		}
	}
}
