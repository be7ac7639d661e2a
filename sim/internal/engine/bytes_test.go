package engine_test

import (
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

type largeRevision struct{ revision }

func (largeRevision) Content() map[string]any {
	return map[string]any{"data": []any{strings.Repeat("x", 1000)}}
}

// A slow loop that rewrites a large object is within the limits on steps, and ends at the limit on bytes.
func TestLimitOfBytes(t *testing.T) {
	for range 2 {
		e, _ := newEngine(func(c *engine.Config) { c.Limits.Bytes, c.End = 10_000, time.Hour })
		e.Committed(engine.Change{After: largeRevision{}}) // the initial objects do not count
		point := engine.Point{Process: "c", Verb: "update", Kind: "Pod", Object: "d/x"}
		var rewrite func() engine.Outcome
		rewrite = func() engine.Outcome {
			e.Committed(engine.Change{After: largeRevision{}})
			e.After(point, time.Second, rewrite)
			return engine.Outcome{Text: "200"}
		}
		e.After(point, time.Second, rewrite)
		e.Advance(time.Hour)
		point.N = 11
		want(t, "stop", e.Stopped(), engine.Stop{Cause: engine.StopBudget, Point: point, Bytes: 10_000})
	}
}

// Recording exchanges must not change a run, so reads beyond the limit only lose their recorded answers.
func TestLimitOfRecordedAnswers(t *testing.T) {
	const path = "/pod/a"
	e, _ := newEngine(func(c *engine.Config) { c.Limits.Bytes, c.Exchanges = len(path), true })
	drive(e, map[time.Duration][]protocol.Arrival{0: {request(1, "p", path), request(2, "p", path)}}, time.Minute)
	var answers []string
	for _, step := range e.Trace().Steps {
		answers = append(answers, string(step.Exchange.Answer))
	}
	want(t, "answers", answers, []string{path, ""})
	want(t, "stop", e.Stopped(), engine.Stop{})
}
