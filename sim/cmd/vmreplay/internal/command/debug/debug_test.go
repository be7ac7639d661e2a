package debug

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
)

func TestLoopback(t *testing.T) {
	for address, want := range map[string]string{
		"127.0.0.1:2345": "127.0.0.1:2345", "localhost:0": "127.0.0.1:0", "[::1]:2345": "[::1]:2345",
		":2345": "", "0.0.0.0:2345": "", "[::]:2345": "", "localhost.invalid:2345": "", "127.0.0.1": "", "unix:dlv": "",
	} {
		if got, err := loopback(address); got != want || (err == nil) != (want != "") {
			t.Errorf("%s: want %q, got %q, %v", address, want, got, err)
		}
	}
}

func TestTheControllersOutputIsMasked(t *testing.T) {
	mask.LearnSecret(map[string]any{"stringData": map[string]any{"password": "dummy-of-a-session"}})
	var shown strings.Builder
	var o output
	fmt.Fprintln(&o, "before the stop")
	o.sendTo(&shown)
	for _, piece := range []string{"login dummy-of", "-a-session\nlast dummy-", "of-a-session"} {
		fmt.Fprint(&o, piece)
	}
	o.sendTo(nil)
	if want := "login masked-secret\nlast masked-secret"; shown.String() != want {
		t.Errorf("want %q, got %q", want, shown.String())
	}
}

func TestDelveSupports(t *testing.T) {
	for version, want := range map[string]bool{"go1.25.3": true, "go1.26.8 X:jsonv2": true, "go1.27rc1": false, "devel go1.28-abc": false, "devel": true} {
		if err := (&delve{minor: 26}).supports(version); (err == nil) != want {
			t.Errorf("Delve 1.26 and %s: want support %t, got %v", version, want, err)
		}
	}
	for patch, want := range []bool{false, true} {
		if err := (&delve{minor: 25, patch: patch}).supports("go1.25.3"); (err == nil) != want {
			t.Errorf("Delve 1.25.%d and Go 1.25: want support %t, got %v", patch, want, err)
		}
	}
}

// step returns a step of the process "op" at a number of seconds. callers are its stack, innermost first.
func step(at time.Duration, verb, kind string, callers ...string) engine.Step {
	s := engine.Step{Point: engine.Point{Process: "op", Verb: verb, Kind: kind, Object: "a", N: 1}, Raised: at * time.Second, At: at * time.Second}
	if callers != nil {
		s.Exchange = &engine.Exchange{Callers: callers}
	}
	return s
}

func TestFindStep(t *testing.T) {
	steps := []engine.Step{step(0, "get", "Pod"), step(1, "get", "Pod"), step(2, "delete", "Pod")}
	steps[1].Point.N = 2
	for at, want := range map[string]int{"1": 0, "3": 2, "op: get Pod a #2": 1, "op: delete Pod a": 2} {
		if got, err := findStep(steps, at); got != want || err != nil {
			t.Errorf("%s: want index %d, got %d, %v", at, want, got, err)
		}
	}
	for at, want := range map[string]string{"0": "from 1 to 3", "4": "from 1 to 3", "op: get Pod a": "occurs 2 times", "soon": "not in this run:"} {
		if _, err := findStep(steps, at); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: want an error with %q, got %v", at, want, err)
		}
	}
}

func TestReconcilers(t *testing.T) {
	const (
		worker, next, sync, send = "c.go:10 worker", "c.go:20 next", "c.go:30 sync", "c.go:40 send"
		outer, closure, inner    = "r.go:10 (*R).Reconcile", "r.go:12 (*R).Reconcile", "r.go:30 (*part).Reconcile"
	)
	tests := map[string]struct {
		trace engine.Trace
		want  []string
	}{
		"the function that a worker's loop calls": {engine.Trace{
			Steps: []engine.Step{
				step(0, engine.VerbStart, ""), step(1, engine.VerbDeliver, "Pod"),
				step(2, "create", "Pod", "c.go:41 send", "c.go:31 sync", "c.go:22 next", "c.go:11 worker"),
				step(9, "update", "Lease", "c.go:41 send", "c.go:51 renew"),
			},
			Ran: []engine.Ran{
				{After: 1, Functions: []string{worker, next}}, {After: 2, At: time.Second, Functions: []string{sync, send}},
				{After: 3, At: 2 * time.Second, Functions: []string{next}}, {After: 3, At: 8 * time.Second, Functions: []string{"c.go:50 renew", send}},
			},
		}, []string{sync}},
		"the outermost Reconcile, without its closures": {engine.Trace{
			Steps: []engine.Step{
				step(1, engine.VerbDeliver, "Pod"),
				step(2, "create", "Pod", "r.go:31 (*part).Reconcile", "r.go:13 (*R).Reconcile.func1", "r.go:15 (*R).Reconcile"),
			},
			Ran: []engine.Ran{{After: 1, At: time.Second, Functions: []string{outer, closure, inner}}},
		}, []string{outer}},
	}
	for name, test := range tests {
		if diff := cmp.Diff(test.want, slices.Sorted(maps.Keys(newCodeMap(&test.trace).reconcilers()))); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}

func TestWrongReconcile(t *testing.T) {
	const reconcile = "r.go:10 Reconcile"
	pod := engine.Ref{Kind: "Pod", Name: "a"}
	steps := []engine.Step{
		step(1, engine.VerbDeliver, "Widget"), step(2, engine.VerbDeliver, "Widget"), step(3, "create", "Pod", "r.go:11 Reconcile"),
		step(4, "apply", "Widget"), step(5, engine.VerbDeliver, "Widget"), step(6, engine.VerbDeliver, "Widget"),
	}
	steps[2].Changes, steps[2].Denial, steps[3].Point.Process = []engine.Change{{Ref: pod}}, &engine.Denial{}, engine.User
	at := func(after, goroutine int, returns bool) visit {
		return visit{protocol.Visit{Place: reconcile, Goroutine: goroutine, Returns: returns}, after, time.Duration(after) * time.Second}
	}
	// Two workers reconcile at once, and the first makes the request.
	visits := []visit{at(1, 7, false), at(2, 8, false), at(3, 7, true), at(4, 8, false), at(5, 7, false), at(6, 8, false)}
	tests := map[string]struct {
		failed check.Result
		want   int
	}{
		"the worker whose request violates a check": {check.Result{Name: "few", After: steps[2].Point}, 0},
		"the worker whose request is denied":        {check.Result{Name: check.NoForbidden}, 0},
		"the last before a panic":                   {check.Result{Name: check.NoPanic, At: 2 * time.Second}, 1},
		"the first that sees the user's edit":       {check.Result{Name: "same", At: time.Minute}, 4},
	}
	for name, test := range tests {
		run := &run.Result{
			Scenario:   &run.LoadedScenario{Scenario: &scenario.Scenario{Controllers: []scenario.Controller{{Name: "op"}}}},
			Trace:      &engine.Trace{Steps: steps, Ran: []engine.Ran{{Functions: []string{reconcile}}}},
			Checks:     []check.Result{test.failed},
			Violations: []run.OracleFailure{{Check: "same", Differences: []oracle.Difference{{Object: pod}}}},
		}
		stop, err := (&chooser{run, newCodeMap(run.Trace), visits}).wrongReconcile(run)
		if err != nil || stop.visit != test.want {
			t.Errorf("%s: want visit %d, got %+v, %v", name, test.want, stop, err)
		}
	}
}
