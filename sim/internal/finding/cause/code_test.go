package cause

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// reconcileTrace returns a trace in which a controller reconciles the key of its first event,
// ignores a Pod event, and renews its lease.
func reconcileTrace() *engine.Trace {
	step := func(at time.Duration, verb, kind, object string, callers ...string) engine.Step {
		s := engine.Step{At: at, Raised: at - time.Millisecond, Point: engine.Point{Process: "ctl", Verb: verb, Kind: kind, Object: object}}
		if callers != nil {
			s.Exchange = &engine.Exchange{Callers: callers}
		}
		return s
	}
	ran := func(after int, at time.Duration, functions string) engine.Ran {
		return engine.Ran{At: at, After: after, Functions: strings.Split(functions, ", ")}
	}
	const ms = time.Millisecond
	return &engine.Trace{
		Steps: []engine.Step{
			step(10*ms, engine.VerbDeliver, "Widget", "default/a"),
			step(11*ms, "get", "Secret", "default/a", "w.go:9 read", "w.go:5 reconcile.func1", "w.go:4 reconcile"),
			step(20*ms, engine.VerbDeliver, "Pod", "default/p"),
			step(31*ms, "update", "Lease", "default/leader", "lead.go:7 renew"),
		},
		Notes: []engine.Note{
			{At: 10 * ms, Process: "ctl", Source: "widgets", Op: protocol.QueueAdd, Key: "default/a", After: 1, Callers: []string{"w.go:2 changed"}},
			{At: 10 * ms, Process: "ctl", Source: "widgets", Op: protocol.QueueGet, Key: "default/a", After: 1, Callers: []string{"w.go:3 work"}},
			{At: 11 * ms, Process: "ctl", Source: protocol.SourceLog, Op: "info", Text: "waits", After: 2, Callers: []string{"w.go:14 drop", "w.go:6 reconcile"}},
			{At: 11 * ms, Process: "ctl", Source: "widgets", Op: protocol.QueueForget, Key: "default/a", After: 2, Callers: []string{"w.go:8 work"}},
			{At: 11 * ms, Process: "ctl", Source: "widgets", Op: protocol.QueueDone, Key: "default/a", After: 2, Callers: []string{"w.go:8 work"}},
		},
		Ran: []engine.Ran{
			ran(1, 10*ms, "w.go:1 changed, w.go:4 reconcile, w.go:9 read"),
			ran(2, 11*ms, "w.go:12 right, w.go:9 read"),
			ran(3, 20*ms, "a.go:1 index, a.go:3 podChanged"),
			ran(3, 30*ms, "lead.go:5 renew"),
			ran(4, 31*ms, "lead.go:9 renewed"),
		},
	}
}

func TestCodeOfTheLastReconcile(t *testing.T) {
	trace, ctl := reconcileTrace(), map[string]bool{"ctl": true}
	want := []string{
		"Call stack of the last request before the failure, innermost first: w.go:9 read, w.go:5 reconcile.func1.",
		"The last event that triggered no reconcile was handled in: a.go:3 podChanged, a.go:1 index.",
		"The last queue operation (forget default/a) was at: w.go:8 work.",
		"The last log line comes from: w.go:14 drop, w.go:6 reconcile.",
		"Functions that ran in the last reconcile, least often called first: w.go:12 right, w.go:4 reconcile, w.go:1 changed, w.go:9 read.",
	}
	if diff := cmp.Diff(want, CodeAt(trace, time.Second, ctl).Tell()); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	trace.Notes = trace.Notes[:2] // the reconcile never finishes
	if got := CodeAt(trace, time.Second, ctl).Tell()[2]; got != "The last queue operation (get default/a) was at: w.go:3 work." {
		t.Errorf("expected the position of the Get that has no Done, found %s", got)
	}
}

func TestCodeOfOneProcess(t *testing.T) {
	trace, ctl := reconcileTrace(), map[string]bool{"ctl": true}
	want := CodeAt(trace, time.Second, ctl).Tell()
	var all []engine.Ran
	for _, r := range trace.Ran {
		other := r
		other.Process, other.Functions = "other", []string{"other.go:1 work"}
		r.Process = "ctl"
		all = append(all, other, r)
	}
	trace.Ran = all
	if diff := cmp.Diff(want, CodeAt(trace, time.Second, ctl).Tell()); diff != "" {
		t.Errorf("a concurrent process changes the result (-want +got):\n%s", diff)
	}
	if diff := cmp.Diff([]string{"w.go:12 right", "w.go:9 read"}, ranAfter(trace, 1)); diff != "" {
		t.Errorf("a concurrent process hides what ran after a step (-want +got):\n%s", diff)
	}
}

func TestDeepestFunctionReached(t *testing.T) {
	chain := []string{"o.go:1 write", "w.go:7 ensure", "w.go:4 reconcile", "w.go:3 work", "main.go:9 main"}
	if diff := cmp.Diff(chain[2:], reached(reconcileTrace(), 0, chain)); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	if got := reached(reconcileTrace(), 3, chain); got != nil {
		t.Errorf("expected no position for functions that started earlier, found %v", got)
	}
}
