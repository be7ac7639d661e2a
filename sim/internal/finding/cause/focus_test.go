package cause_test

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/statetest"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// The runs of these tests are those of this reconciler, for the keys "checked" and "other":
//
//	10 func sync(key string) error {
//	12     if isPaused(key) {
//	13         return nil
//	14     }
//	16     if isDone(key) {
//	17         return nil
//	18     }
//	20     write(key)
//	22     return nil
//	23 }
const focusScenario = `apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: focus}
controllers: [{name: operator, type: tree}]
until: 1m
expect: [{name: ready, eventually: 'configmap("default/checked").data.state == "ready"', within: 30s}]
`

// A scriptedRun is a run of that reconciler.
type scriptedRun struct {
	t *testing.T
	engine.Trace
	store statetest.ObjectStore
}

func waypoint(kind engine.WaypointKind, line, end int, condition string) *engine.Waypoint {
	return &engine.Waypoint{Kind: kind, File: "ctl/ctl.go", Line: line, End: end, Start: 10, Function: "sync", Condition: condition}
}

func (r *scriptedRun) note(op, key string) {
	r.Notes = append(r.Notes, engine.Note{At: r.End, Process: "operator", Source: "maps", Op: op, Key: key, After: len(r.Steps), Worker: "maps " + key})
}

func (r *scriptedRun) pass(path ...*engine.Waypoint) {
	r.Ran = append(r.Ran, engine.Ran{At: r.End, After: len(r.Steps), Path: path})
}

func (r *scriptedRun) begin(key string, path ...*engine.Waypoint) {
	r.End += time.Second
	r.note(protocol.QueueGet, key)
	r.pass(append([]*engine.Waypoint{waypoint(engine.EntersFunction, 10, 23, "")}, path...)...)
}

// returns adds a reconcile that enters the block at a line.
func (r *scriptedRun) returns(key string, line int) *scriptedRun {
	r.begin(key, waypoint(engine.EntersBlock, line, line+2, fmt.Sprint("if at", line)), waypoint(engine.ReturnsNil, line+1, line+1, ""))
	r.note(protocol.QueueDone, key)
	return r
}

// writes adds a reconcile that sets the state of its ConfigMap.
func (r *scriptedRun) writes(key, state string) *scriptedRun {
	r.begin(key)
	r.Steps = append(r.Steps, engine.Step{
		Point:  engine.Point{Process: "operator", Verb: "patch", Kind: "ConfigMap", Object: "default/" + key, N: len(r.Steps) + 1},
		Raised: r.End, At: r.End + time.Millisecond, Outcome: "200", Worker: "maps " + key,
		Changes:  []engine.Change{r.store.Write(r.t, "ConfigMap", key, "data: {state: "+state+"}")},
		Exchange: &engine.Exchange{Callers: []string{"ctl/ctl.go:20 sync"}},
	})
	r.End += time.Millisecond
	r.pass(waypoint(engine.ReturnsNil, 22, 22, ""))
	r.note(protocol.QueueDone, key)
	return r
}

// within puts all of the last reconcile into a case of a switch, which ends before the write.
func (r *scriptedRun) within() *scriptedRun {
	for i, ran := range slices.Backward(r.Ran) {
		if ran.Path[0].Kind == engine.EntersFunction {
			r.Ran[i].Path = slices.Insert(ran.Path, 1, waypoint(engine.EntersBlock, 11, 19, "case 11"))
			break
		}
	}
	return r
}

func TestTheMarkIsInTheReconcileOfTheCheckedObject(t *testing.T) {
	dir := testfiles.New(t, map[string]string{"focus.yaml": focusScenario})
	loaded, err := new(scenariofiles.CodeSource).Load([]string{filepath.Join(dir, "focus.yaml")})
	if err != nil {
		t.Fatal(err)
	}
	start := func() *scriptedRun { return (&scriptedRun{t: t}).writes("checked", "new").writes("other", "new") }
	result := func(r *scriptedRun, isOK bool) *run.Result {
		return &run.Result{Scenario: loaded[0], Status: run.Judged, Trace: &r.Trace, Checks: []check.Result{{Name: "ready", OK: isOK, At: 30 * time.Second}}}
	}
	for _, c := range []struct {
		name             string
		passing, failing *scriptedRun
		want             string
	}{
		{"another key is reconciled last", start().writes("checked", "ready"), start().returns("checked", 12).returns("other", 16), "skips 13 checked if at12"},
		{"another object differs first", start().writes("other", "ready").writes("checked", "ready"), start().returns("other", 16).returns("checked", 12), "skips 13 checked if at12"},
		{"the write is made and undone", start().writes("checked", "ready"), start().writes("checked", "ready").writes("checked", "old"), "writes 20 checked"},
		{"both runs enter a case", start().writes("checked", "ready").within(), start().returns("checked", 16).within(), "skips 17 checked if at16"},
		{"no run passes", nil, start().returns("checked", 12).writes("other", "ready"), "runs-last 13 checked if at12"},
		{"no reconcile concerns the check", nil, (&scriptedRun{t: t}).writes("other", "new").writes("third", "new"), "0"},
	} {
		failure := cause.TracedFailure{Run: result(c.failing, false)}
		failure.Check = &failure.Run.Checks[0]
		if c.passing != nil {
			failure.Passing = result(c.passing, true)
			if d, differs := cause.New(failure.Passing, nil).Compare(failure.Run); !differs || d.Request.Point.Object != "default/checked" {
				t.Errorf("%s: expected a divergence at the checked object, found %+v", c.name, d.WriteDifference)
			}
		}
		m := cause.Diagnose(failure).Mark
		if got := strings.TrimSpace(fmt.Sprintln(m.Act, m.Line, m.Key, m.Condition)); got != c.want {
			t.Errorf("%s: expected the mark %q, found %q", c.name, c.want, got)
		}
	}
}
