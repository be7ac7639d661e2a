package check

import (
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/expr"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

const (
	us = time.Microsecond
	ms = time.Millisecond
	s  = time.Second
)

// objects is a World backed by maps, indexed by kind and key.
type objects map[string]map[string]map[string]any

func (o objects) Object(kind, key string) map[string]any { return o[kind][key] }

func (o objects) Count(kind string) int { return len(o.Objects(kind)) }

func (o objects) Objects(kind string) []map[string]any {
	var keys []string
	for key := range o[kind] {
		keys = append(keys, key)
	}
	slices.Sort(keys)
	var list []map[string]any
	for _, key := range keys {
		list = append(list, o[kind][key])
	}
	return list
}

// set stores an object with the given phase, or removes it if the phase is empty.
func (o objects) set(kind, key, phase string) {
	if o[kind] == nil {
		o[kind] = map[string]map[string]any{}
	}
	delete(o[kind], key)
	if phase != "" {
		o[kind][key] = map[string]any{"status": map[string]any{"phase": phase}}
	}
}

func testEnv(t testing.TB) *expr.Env {
	t.Helper()
	env, err := expr.NewEnv([]expr.Kind{{Name: "Pod", Func: "pod", Namespaced: true}, {Name: "Node", Func: "node"}})
	if err != nil {
		t.Fatal(err)
	}
	return env
}

func testSpec(t testing.TB, checks ...Check) *Spec {
	t.Helper()
	spec, err := Compile(checks, nil, testEnv(t))
	if err != nil {
		t.Fatal(err)
	}
	return spec
}

// A run drives a Monitor as an engine would.
type run struct {
	world   objects
	monitor *Monitor
	trace   engine.Trace
}

func newRun(t testing.TB, checks ...Check) *run {
	r := &run{world: objects{}}
	r.monitor = testSpec(t, checks...).Monitor("none", r.world)
	return r
}

func (r *run) start() *run {
	r.monitor.Start()
	return r
}

// step takes a step that sets the phase of an object.
func (r *run) step(at time.Duration, kind, key, phase string) {
	r.world.set(kind, key, phase)
	r.observe(engine.Step{
		Point: engine.Point{Process: "kubelet", Verb: "update", Kind: kind, Object: key, N: 1}, At: at,
		Changes: []engine.Change{{Type: engine.Modified, Ref: engine.ParseKey(kind, key)}},
	})
}

// pod sets the phase of the pod that most tests use.
func (r *run) pod(at time.Duration, phase string) *run {
	r.step(at, "Pod", "d/p", phase)
	return r
}

// node sets the phase of a node.
func (r *run) node(at time.Duration, phase string) *run {
	r.step(at, "Node", "n", phase)
	return r
}

// event runs a timeline event that sets the pod's phase.
func (r *run) event(at time.Duration, name, phase string) *run {
	r.monitor.Happened(name, at)
	return r.pod(at, phase)
}

func (r *run) observe(step engine.Step) {
	r.trace.Steps = append(r.trace.Steps, step)
	r.monitor.Observe(&r.trace.Steps[len(r.trace.Steps)-1])
}

func (r *run) finish(end time.Duration) []Result {
	r.trace.End = end
	return r.monitor.Finish(&r.trace)
}

// A verdict is the part of a Result that tests compare.
type verdict struct {
	OK      bool
	At      time.Duration
	Message string
}

func wantVerdict(t *testing.T, got []Result, want verdict) {
	t.Helper()
	if len(got) != 1 {
		t.Fatalf("got %d results, want 1: %v", len(got), got)
	}
	if diff := cmp.Diff(want, verdict{got[0].OK, got[0].At, got[0].Message}); diff != "" {
		t.Errorf("result (-want +got):\n%s", diff)
	}
}

func expression(source string) syntax.Expr { return syntax.Expr{Source: source} }

const running = `pod("d/p").status.phase == "Running"`
