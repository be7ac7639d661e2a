package contrast

import (
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
)

var deletion = engine.Point{Process: "op", Verb: "delete", Kind: "Pod", Object: "d/p"}

// A script builds the trace of a failing run, whose first step is the watch event in question.
type script struct{ engine.Trace }

func (s *script) now() time.Duration { return time.Duration(len(s.Steps)) * time.Second }

func (s *script) step(p engine.Point, outcome string) *script {
	at := s.now() + time.Second
	s.Steps = append(s.Steps, engine.Step{Point: p, Raised: at, At: at, Outcome: outcome})
	return s
}

func (s *script) event() *script {
	return s.step(engine.Point{Process: "op", Verb: engine.VerbDeliver, Kind: "Pod", Object: "d/p", Detail: engine.Modified}, "delivered")
}

func (s *script) queue(key string, operations ...string) *script {
	for _, op := range operations {
		s.Notes = append(s.Notes, engine.Note{At: s.now(), After: len(s.Steps), Process: "op", Source: "vms", Op: op, Key: key})
	}
	return s
}

func TestASentenceSaysOnlyWhatTheQueueShows(t *testing.T) {
	const add, get, done = protocol.QueueAdd, protocol.QueueGet, protocol.QueueDone
	event := func() *script { return new(script).event() }
	for _, c := range []struct {
		run     *script
		isRetry bool
		want    string
	}{
		{event(), false, "the edit at 1s enqueued nothing, and op did not delete it"},
		{event().queue("d/other", add, get, done), false, "the edit at 1s did not enqueue d/vm, and op did not delete it"},
		{event().queue("d/vm", add), false, "the edit at 1s enqueued d/vm, but op did not delete it"},
		{event().queue("d/vm", add, get, done).event(), false, "the edit at 1s woke op, which did not delete it"},
		{event().event().queue("d/vm", add, get, done), false, "after the edit at 1s, op reconciled d/vm at 2s, and did not delete it"},
		{event().queue("d/vm", add, get, done), true, "the edit at 1s woke op, which did not requeue d/vm and did not delete it"},
		{event().queue("d/vm", add, get, protocol.QueueRateLimited, done), true, "the edit at 1s woke op, which did not delete it"},
		{event().queue("d/vm", add, get).step(deletion, "403 Forbidden").queue("d/vm", done), false,
			"the edit at 1s woke op, which did not delete it (its request failed: 403 Forbidden)"},
	} {
		o := occasion{queues: queuesOf(&c.run.Trace, "op", time.Hour), key: &check.Key{Queue: "vms", Name: "d/vm"}, write: &engine.Step{Point: deletion}, isRetry: c.isRetry}
		var p report.Parting
		if o.explain(&p, "the edit", "did not delete it"); p.Text != c.want {
			t.Errorf("want %q, found %q", c.want, p.Text)
		}
	}
}

func TestASentenceHasNoPartOfASecret(t *testing.T) {
	for kind, value := range map[string]string{"Secret": "hunter2", "ConfigMap": strings.Repeat("hunter2", 10)} {
		if shown := (effect{object: engine.Ref{Kind: kind}, value: value}).shownValue(); strings.Contains(shown, "hunter") {
			t.Errorf("want no value of a %s, found %q", kind, shown)
		}
	}
}
