package state

import (
	"slices"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

func TestStillFailing(t *testing.T) {
	// Each letter is a reconcile: it fails, polls through the rate limiter, polls while another key fails, or succeeds.
	for reconciles, want := range map[string][]FailingKey{"fsffff": {{"p", "a", 4, "no oil"}}, "ffffs": nil, "ff": nil, "pppp": nil, "oooo": nil} {
		trace := &engine.Trace{}
		for i, letter := range reconciles {
			note := func(source, op, key, text string) {
				trace.Notes = append(trace.Notes, engine.Note{At: time.Duration(i), Process: "p", Source: source, Op: op, Key: key, Text: text})
			}
			note("q", protocol.QueueGet, "a", "")
			if letter != 's' {
				note("q", protocol.QueueRateLimited, "a", "")
			}
			note("q", protocol.QueueDone, "a", "")
			if key := map[rune]string{'f': "a", 'o': "b"}[letter]; key != "" {
				note(protocol.SourceLog, "error", key, "no oil")
			}
		}
		if got := StillFailing(trace); !slices.Equal(got, want) {
			t.Errorf("%s: want %v, got %v", reconciles, want, got)
		}
	}
}

func TestAPollingKeyInheritsNoFailureOfAnotherWorker(t *testing.T) {
	run := func(requeue, failing string) *engine.Trace {
		trace := &engine.Trace{}
		note := func(source, op, key, worker string) {
			trace.Notes = append(trace.Notes, engine.Note{After: len(trace.Steps), Process: "p", Source: source, Op: op, Key: key, Text: "no oil", Worker: worker})
		}
		for range BurstRetries + 1 {
			note("q", protocol.QueueGet, "a", "q a")
			trace.Steps = append(trace.Steps, engine.Step{Point: engine.Point{Process: "p", Verb: "update"}, Outcome: "500", Worker: failing})
			note(protocol.SourceLog, "error", "", failing)
			note("q", requeue, "a", "q a")
			note("q", protocol.QueueDone, "a", "")
			note("q", protocol.QueueDone, "b", "")
			note(protocol.SourceLog, "error", "", "")
		}
		return trace
	}
	for failing, want := range map[string]bool{"q a": true, "q b": false} {
		still, burst := StillFailing(run(protocol.QueueRateLimited, failing)), FirstRetryBurst(run(protocol.QueueAddAfter, failing))
		if (still != nil) != want || (burst != nil) != want {
			t.Errorf("%s fails: got %v and the burst %v", failing, still, burst)
		}
	}
}
