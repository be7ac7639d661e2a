package fault

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"go.yaml.in/yaml/v3"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// A want holds the expectations for one type of fault.
type want struct {
	entry  string // the fault's YAML entry in a schedule, without its decision point
	effect engine.Effect
	text   string
	at     string // the decision point at which the fault is injected; see stepsWith
	steps  []string
	tried  []string // the decision points at which a search tries the fault
	less   []engine.Effect
}

// check verifies how a type of fault is parsed, written and described, what it does, where a search
// tries it, and how it shrinks.
func check(t *testing.T, w want) {
	t.Helper()
	f := engine.Fault{Point: w.at, Effect: w.effect}
	var read Schedule
	text := fmt.Sprintf("[{point: %q, %s}]", w.at, w.entry)
	if err := read.UnmarshalJSON([]byte(text)); err != nil {
		t.Fatal(err)
	}
	same(t, "read", Schedule{f}, read)
	var wanted, written any
	if err := yaml.Unmarshal([]byte(text), &wanted); err != nil {
		t.Fatal(err)
	}
	out, err := yaml.Marshal(read)
	if err != nil {
		t.Fatal(err)
	}
	if err := yaml.Unmarshal(out, &written); err != nil {
		t.Fatal(err)
	}
	same(t, "written", wanted, written)
	same(t, "text", w.text, Text(f))
	same(t, "steps", w.steps, stepsWith(t, f))
	same(t, "smaller", w.less, less(w.effect))
	same(t, "tried at", w.tried, triedAt(w.effect))
}

func same(t *testing.T, what string, want, got any) {
	t.Helper()
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("%s (-want +got):\n%s", what, diff)
	}
}

// moments has one decision point of each type.
var moments = []Moment{
	{Point: engine.Point{Process: "ctl", Verb: engine.VerbStart, N: 1}, Chance: true},
	{Point: engine.Point{Process: "ctl", Verb: engine.VerbStart, N: 2}},
	{Point: engine.Point{Process: "ctl", Verb: "get", Object: "/apis", N: 1}},
	{Point: engine.Point{Process: "ctl", Verb: "list", Kind: "Pod", N: 1}, Lags: true},
	{Point: engine.Point{Process: "ctl", Verb: "watch", Kind: "Pod", N: 1}},
	{Point: engine.Point{Process: "ctl", Verb: engine.VerbDeliver, Kind: "Pod", Object: "a", Detail: engine.Added, N: 1}},
	{Point: engine.Point{Process: "ctl", Verb: "update", Kind: "Pod", Object: "a", N: 1}, Elects: true, Lags: true},
	{Point: engine.Point{Process: "ctl", Verb: "update", Kind: "Lease", Object: "a", N: 1}, Elects: true, Lags: true},
	{Point: engine.Point{Process: "ctl", Verb: engine.VerbCall, Kind: "dns", N: 1}},
	{Point: engine.Point{Process: "ctl", Verb: engine.VerbCall, Kind: "cache", N: 1}, Instant: true},
	{Point: engine.Point{Process: engine.User, Verb: "patch", Kind: "Pod", Object: "a", N: 1}},
}

func triedAt(e engine.Effect) []string {
	var all []string
	for _, m := range moments {
		if slices.ContainsFunc(m.Try(), func(t Trial) bool { return t.Fault == engine.Fault{Point: m.String(), Effect: e} }) {
			all = append(all, m.String())
		}
	}
	return all
}

// server answers every request, and opens a watch for a watch request.
type server struct{ watch *watch }

type watch struct{ sink func(engine.Event) }

func (w *watch) Open(sink func(engine.Event)) { w.sink = sink }
func (w *watch) Close()                       { w.sink = func(engine.Event) {} }

func (s *server) Describe(r *engine.Request) engine.RequestInfo {
	return engine.RequestInfo{Verb: r.Method, Kind: "Pod", Name: r.Path}
}

func (s *server) Serve(r *engine.Request) *engine.Response {
	if r.Method == "watch" {
		s.watch = &watch{}
		return &engine.Response{Status: 200, Watch: s.watch}
	}
	return &engine.Response{Status: 200, Version: 7, Stale: r.Stale > 0, Body: []byte(`"2031-01-01T00:00:30Z"`)}
}

func (s *server) Touch(engine.Ref) (uint64, error) { return 6, nil }

func (s *server) JSON(r *engine.Request) ([]byte, error) { return r.Body, nil }

// stepsWith returns the steps of a small run with a fault: a process lists and watches, a user
// causes an event, and the process updates an object.
func stepsWith(t *testing.T, f engine.Fault) []string {
	t.Helper()
	s := &server{}
	e := engine.New(engine.Config{
		End: time.Minute, Server: s, Schedule: []engine.Fault{f},
		Kill:  func(string, time.Duration) error { return nil },
		Steal: func(string) error { return nil },
	})
	e.After(engine.Point{Process: engine.User, Verb: "create"}, 10*time.Millisecond, func() engine.Outcome {
		s.watch.sink(engine.Event{Type: engine.Added, Frame: func() []byte { return nil }})
		return engine.Outcome{Text: "ok"}
	})
	arrivals := map[time.Duration][]protocol.Arrival{
		0:                     {{Kind: protocol.Request, ID: 1, Process: "ctl", Method: "list"}},
		time.Millisecond:      {{Kind: protocol.Request, ID: 2, Process: "ctl", Method: "watch"}},
		20 * time.Millisecond: {{Kind: protocol.Request, ID: 3, Process: "ctl", Method: "update", Path: "a"}},
	}
	for now, done := time.Duration(0), false; !done; {
		turn := e.Quiesced(now, arrivals[now])
		delete(arrivals, now)
		if done = turn.Done; len(turn.Actions) > 0 {
			continue
		}
		now = turn.Until
		for at := range arrivals {
			now = min(now, at)
		}
	}
	if left := e.Unapplied(); len(left) > 0 {
		t.Errorf("not applied: %q", left)
	}
	var steps []string
	for _, s := range e.Trace().Steps {
		steps = append(steps, fmt.Sprintf("%v %s: %s", s.At, s.Point, s.Outcome))
	}
	return steps
}

// reference lists the steps of the small run without a fault.
var reference = []string{
	"1ms ctl: list Pod #1: 200", "2ms ctl: watch Pod #1: 200", "10ms user: create #1: ok", "12ms ctl: deliver Pod ADDED #1: delivered", "21ms ctl: update Pod a #1: 200",
}

// but returns the reference with step i replaced by others.
func but(i int, steps ...string) []string {
	return slices.Concat(reference[:i], steps, reference[i+1:])
}

// refused returns the error for an invalid schedule entry.
func refused(t *testing.T, entry string) string {
	t.Helper()
	r := &syntax.Reader{Scope: syntax.NewScope(syntax.Catalog{})}
	var n yaml.Node
	if err := yaml.Unmarshal([]byte(entry), &n); err != nil {
		t.Fatal(err)
	}
	r.Read(n.Content[0], Entry(r, &engine.Fault{}))
	if err := r.Finish("a"); err != nil {
		return err.Error()
	}
	return ""
}
