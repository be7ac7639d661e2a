package check

import (
	"flag"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

var updateGolden = flag.Bool("update", false, "rewrite the golden files")

func wantGolden(t *testing.T, name, got string) {
	t.Helper()
	path := filepath.Join("testdata", name)
	if *updateGolden {
		if err := os.WriteFile(path, []byte(got), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(string(want), got); diff != "" {
		t.Errorf("%s (-want +got; -update rewrites it):\n%s", path, diff)
	}
}

const process = "web-controller"

// A traceBuilder builds the trace of one process.
type traceBuilder struct{ engine.Trace }

func (y *traceBuilder) deliver(at time.Duration, kind, object, event string) {
	y.Steps = append(y.Steps, engine.Step{
		Point: engine.Point{Process: process, Verb: engine.VerbDeliver, Kind: kind, Object: object, Detail: event, N: 1}, At: at, Outcome: "delivered"})
}

func (y *traceBuilder) request(at time.Duration, verb, kind, object, outcome string) {
	y.Steps = append(y.Steps, engine.Step{Point: engine.Point{Process: process, Verb: verb, Kind: kind, Object: object, N: 1}, At: at, Outcome: outcome})
}

func (y *traceBuilder) queue(at time.Duration, key string, ops ...string) {
	for _, op := range ops {
		y.Notes = append(y.Notes, engine.Note{At: at, Process: process, Source: "widgets", Op: op, Key: key, After: len(y.Steps)})
	}
}

func (y *traceBuilder) log(at time.Duration, level, text string) {
	y.Notes = append(y.Notes, engine.Note{At: at, Process: process, Source: protocol.SourceLog, Op: level, Text: text, After: len(y.Steps)})
}

// droppedKeyTrace builds a race: the handler sees the widget before the target pod and gives up,
// and nothing enqueues the key again.
func droppedKeyTrace() *engine.Trace {
	var y traceBuilder
	y.deliver(3*ms, "Widget", "default/widget", engine.Added)
	y.queue(3*ms, "default/widget", protocol.QueueAdd, protocol.QueueGet)
	y.request(4*ms, "get", "Widget", "default/widget", "200")
	y.queue(4*ms, "default/widget", protocol.QueueForget, protocol.QueueDone)
	y.deliver(61*s, "Widget", "default/widget", engine.Modified)
	y.queue(61*s, "default/widget", protocol.QueueAdd, protocol.QueueGet)
	y.request(61*s+ms, "get", "Widget", "default/widget", "200")
	y.log(61*s+ms, "info", "widget is scheduling")
	y.request(61*s+2*ms, "get", "Pod", "default/target", "404 NotFound")
	y.log(61*s+2*ms, "warning", "no pod with label example.com/widget=u-1 in the cache\n"+strings.Repeat("more ", 40))
	y.queue(61*s+2*ms, "default/widget", protocol.QueueForget, protocol.QueueDone)
	y.deliver(61*s+4*ms, "Pod", "default/target", engine.Added)
	y.deliver(61*s+5*ms, "Pod", "default/target", engine.Modified)
	y.deliver(61*s+6*ms, "Pod", "default/target", engine.Modified)
	y.deliver(61*s+6*ms, "Pod", "default/target", engine.Bookmark)
	y.deliver(62*s, "Node", "node-b", engine.Modified)
	y.deliver(63*s, "Widget", "default/other", engine.Added)
	y.queue(63*s, "default/other", protocol.QueueAdd, protocol.QueueGet)
	y.log(63*s, "error", "source node is not known")
	y.queue(63*s, "default/other", protocol.QueueRateLimited, protocol.QueueDone)
	y.queue(63*s+5*ms, "default/other", protocol.QueueGet)
	y.log(63*s+5*ms, "error", "source node is still not known")
	y.queue(63*s+5*ms, "default/other", protocol.QueueRateLimited, protocol.QueueDone)
	y.End = 63*s + 6*ms
	return &y.Trace
}

func TestDroppedKeyIsExplained(t *testing.T) {
	lines := explainFor(t, "default/target", droppedKeyTrace(), time.Hour, nil)
	for _, line := range lines {
		if n := len([]rune(line)); n > 160 {
			t.Errorf("a line of %d columns: %s", n, line)
		}
	}
	wantGolden(t, "dropped.golden", strings.Join(lines, "\n")+"\n")
}

func TestEventuallyAppendsTheExplanationUntilItsDeadline(t *testing.T) {
	r := newRun(t, Check{Name: "set-up", Demand: &Eventually{
		Expr: expression(running), Within: 500 * ms, Of: syntax.Instant{Offset: 61 * s}}})
	r.start().pod(ms, "Pending")
	results := r.monitor.Finish(droppedKeyTrace())
	wantGolden(t, "eventually.golden", results[0].Message+"\n")
}

func TestExplainKeyStates(t *testing.T) {
	const key = "d/m"
	tests := []struct {
		name     string
		limiters []Limiter
		play     func(y *traceBuilder)
		want     []string
	}{
		{"no queue operations", nil, func(y *traceBuilder) {}, nil},
		{"a fake that records only failures", nil, func(y *traceBuilder) { y.queue(ms, key, protocol.QueueRateLimited) }, nil},
		{"done without forget or requeue", nil, func(y *traceBuilder) { y.queue(ms, key, protocol.QueueAdd, protocol.QueueGet, protocol.QueueDone) },
			[]string{"d/m is idle: attempt 1, from 1ms to 1ms, did not requeue it (web-controller, queue widgets)"}},
		{"logs of an attempt without steps", nil, func(y *traceBuilder) {
			y.Notes = append(y.Notes, engine.Note{At: ms, Process: process, Source: protocol.SourceLog, Op: "info", Text: "not ready"})
			y.queue(ms, key, protocol.QueueAdd, protocol.QueueGet, protocol.QueueForget, protocol.QueueDone)
		}, []string{
			"d/m is idle: attempt 1, from 1ms to 1ms, did not requeue it (web-controller, queue widgets)",
			"  info: not ready",
		}},
		{"an attempt that wrote", nil, func(y *traceBuilder) {
			y.queue(ms, key, protocol.QueueAdd, protocol.QueueGet)
			y.Steps = append(y.Steps, engine.Step{Point: engine.Point{Process: process, Verb: "update", Kind: "Pod", Object: "d/p", N: 1}, At: 2 * ms, Outcome: "200", Changes: []engine.Change{{}}})
			y.queue(2*ms, key, protocol.QueueForget, protocol.QueueDone)
		}, []string{
			"d/m is idle: attempt 1, from 1ms to 2ms, did not requeue it (web-controller, queue widgets)",
			"  request: update Pod d/p at 2ms: 200",
		}},
		{"queued", nil, func(y *traceBuilder) { y.queue(ms, key, protocol.QueueAdd); y.queue(2*ms, key, protocol.QueueAdd) },
			[]string{"d/m has been queued since 1ms (web-controller, queue widgets)"}},
		{"in work", nil, func(y *traceBuilder) { y.queue(ms, key, protocol.QueueAdd, protocol.QueueGet) },
			[]string{"d/m has been reconciling since 1ms (attempt 1) (web-controller, queue widgets)"}},
		{"added while in work", nil, func(y *traceBuilder) {
			y.queue(ms, key, protocol.QueueAdd, protocol.QueueGet, protocol.QueueAdd, protocol.QueueForget, protocol.QueueDone)
		}, []string{"d/m has been queued since 1ms (web-controller, queue widgets)"}},
		{"the first retry", nil, func(y *traceBuilder) {
			y.queue(ms, key, protocol.QueueAdd, protocol.QueueGet, protocol.QueueRateLimited, protocol.QueueDone)
		},
			[]string{"d/m is due at 6ms: attempt 1 requeued it at 1ms with a back-off of 5ms (web-controller, queue widgets)"}},
		{"a retry after a success", nil, func(y *traceBuilder) {
			y.queue(ms, key, protocol.QueueAdd, protocol.QueueGet, protocol.QueueRateLimited, protocol.QueueDone)
			y.queue(6*ms, key, protocol.QueueGet, protocol.QueueForget, protocol.QueueDone)
			y.queue(s, key, protocol.QueueAdd, protocol.QueueGet, protocol.QueueRateLimited, protocol.QueueDone)
		}, []string{"d/m is due at 1.005s: attempt 3 requeued it at 1s with a back-off of 5ms (web-controller, queue widgets)"}},
		{"a retry with the queue's limiter", []Limiter{{Process: "x", First: 7 * s}, {Queue: "widgets", First: 2 * s}},
			func(y *traceBuilder) {
				y.queue(ms, key, protocol.QueueAdd, protocol.QueueGet, protocol.QueueRateLimited, protocol.QueueDone)
			},
			[]string{"d/m is due at 2.001s: attempt 1 requeued it at 1ms with a back-off of 2s (web-controller, queue widgets)"}},
		{"a retry that came earlier than thought", nil, func(y *traceBuilder) {
			y.queue(ms, key, protocol.QueueAdd, protocol.QueueGet, protocol.QueueRateLimited, protocol.QueueDone)
			y.queue(2*ms, key, protocol.QueueGet, protocol.QueueForget, protocol.QueueDone)
		}, []string{"d/m is idle: attempt 2, from 2ms to 2ms, did not requeue it (web-controller, queue widgets)"}},
		{"a retry that an event overtook", nil, func(y *traceBuilder) {
			y.queue(ms, key, protocol.QueueAdd, protocol.QueueGet, protocol.QueueRateLimited, protocol.QueueDone)
			y.queue(2*ms, key, protocol.QueueAdd, protocol.QueueGet, protocol.QueueForget, protocol.QueueDone)
		}, []string{"d/m is due at 6ms: attempt 1 requeued it at 1ms with a back-off of 5ms (web-controller, queue widgets)"}},
		{"requeue after a delay", nil, func(y *traceBuilder) {
			y.queue(ms, key, protocol.QueueAdd, protocol.QueueGet, protocol.QueueForget)
			y.Notes = append(y.Notes, engine.Note{At: ms, Process: process, Source: "widgets", Op: protocol.QueueAddAfter, Key: key, Text: "1m30s"})
			y.queue(ms, key, protocol.QueueDone)
		}, []string{"d/m is due at 90.001s: attempt 1 requeued it at 1ms with a delay of 90s (web-controller, queue widgets)"}},
		{"lost in a crash", nil, func(y *traceBuilder) {
			y.queue(ms, key, protocol.QueueAdd, protocol.QueueGet, protocol.QueueRateLimited, protocol.QueueDone)
			y.Steps = append(y.Steps, engine.Step{Point: engine.Point{Process: "user", Verb: "crash", Object: process}, At: 2 * ms})
		}, []string{"d/m was lost when the process stopped at 2ms (web-controller, queue widgets)"}},
		{"reconciled again after a crash", nil, func(y *traceBuilder) {
			y.queue(ms, key, protocol.QueueAdd, protocol.QueueGet)
			y.Steps = append(y.Steps, engine.Step{Point: engine.Point{Process: process, Verb: engine.VerbStop}, At: 2 * ms})
			y.queue(3*ms, key, protocol.QueueAdd, protocol.QueueGet, protocol.QueueForget, protocol.QueueDone)
		}, []string{"d/m is idle: attempt 2, from 3ms to 3ms, did not requeue it (web-controller, queue widgets)"}},
		{"every process stops at the end", nil, func(y *traceBuilder) {
			y.queue(ms, key, protocol.QueueAdd)
			y.Notes = append(y.Notes, engine.Note{At: 100 * s, Process: process, Source: engine.SourceProcess, Op: engine.OpExit})
		}, []string{"d/m has been queued since 1ms (web-controller, queue widgets)"}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			var y traceBuilder
			tt.play(&y)
			y.End = 100 * s
			if diff := cmp.Diff(tt.want, explainFor(t, key, &y.Trace, y.End, tt.limiters)); diff != "" {
				t.Errorf("explanation (-want +got):\n%s", diff)
			}
		})
	}
}

func TestDroppedNamesOnlyDeliveriesThatEnqueuedNothing(t *testing.T) {
	var y traceBuilder
	y.queue(0, "d/m", protocol.QueueAdd, protocol.QueueGet, protocol.QueueForget, protocol.QueueDone)
	for i, object := range []string{"d/a", "d/b", "d/c", "d/d", "d/e", "d/f", "d/g", "d/h", "d/i", "d/j", "d/k"} {
		y.deliver(time.Duration(i)*ms, "Pod", object, engine.Added)
		if i == 1 {
			y.queue(time.Duration(i)*ms, "d/x", protocol.QueueAdd)
		}
	}
	y.End = s
	got := explainFor(t, "d/p", &y.Trace, y.End, nil)
	want := []string{
		"d/x has been queued since 1ms (web-controller, queue widgets)",
		"d/m is idle: attempt 1, from 0s to 0s, did not requeue it (web-controller, queue widgets)",
	}
	for _, line := range []string{"d/a ADDED at 0s", "d/c ADDED at 2ms", "d/d ADDED at 3ms", "d/e ADDED at 4ms",
		"d/f ADDED at 5ms", "d/g ADDED at 6ms", "d/h ADDED at 7ms", "d/i ADDED at 8ms"} {
		want = append(want, "  later event: deliver Pod "+line)
	}
	want = append(want, "  later events for 2 more objects")
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("explanation (-want +got):\n%s", diff)
	}
}

// A whole program has many keys, and enqueues one of them for nearly every event.
func TestExplainNamesTheKeysOfAMainFunctionThatConcernTheCheck(t *testing.T) {
	var y traceBuilder
	reconcile := func(at time.Duration, queue, key string) {
		for _, n := range []engine.Note{{Op: protocol.QueueAdd}, {Op: protocol.QueueGet, Text: "main"}, {Op: protocol.QueueDone}} {
			n.At, n.Process, n.Source, n.Key, n.After = at, process, queue, key, len(y.Steps)
			y.Notes = append(y.Notes, n)
		}
	}
	happens := func(at time.Duration, kind, object string) {
		y.Steps = append(y.Steps, engine.Step{Point: engine.Point{Process: engine.User, Verb: "apply", Kind: kind, Object: object}, At: at})
		y.deliver(at+ms, kind, object, engine.Added)
	}
	reconcile(ms, "nodes", "node-a")
	happens(20*s, "Widget", "default/widget")
	reconcile(20*s+ms, "widgets", "default/widget")
	happens(30*s, "Pod", "default/target")
	reconcile(30*s+ms, "pods", "default/target")
	want := []string{
		"default/target is idle: attempt 1, from 30.001s to 30.001s, did not requeue it (web-controller, queue pods)",
	}
	if diff := cmp.Diff(want, explainFor(t, "default/target", &y.Trace, 40*s, nil)); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}

	// If no key concerns the check, those of the timeline's objects are shown.
	y = traceBuilder{}
	happens(20*s, "Widget", "default/widget")
	reconcile(20*s+ms, "widgets", "default/widget")
	for _, node := range []string{"a", "b", "c"} {
		reconcile(30*s, "nodes", node)
	}
	if got := explainFor(t, "d/p", &y.Trace, 40*s, nil); len(got) != 1 || !strings.HasPrefix(got[0], "default/widget is idle") {
		t.Errorf("want only the widget's key, got %q", got)
	}
}
