package diff

import (
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/similar"
)

// runWith returns a run in which the operator watches, an event happens after 30 s, and some checks fail.
func runWith(failed ...check.Result) *run.Result {
	sc := &scenario.Scenario{Controllers: []scenario.Controller{{Name: "operator"}}, Timeline: make([]scenario.Event, 1)}
	steps := []engine.Step{{Point: engine.Point{Process: "operator", Verb: "watch"}}, {Point: engine.Point{Process: engine.User}, At: 30 * time.Second}}
	return &run.Result{Scenario: run.NewLoadedScenario(sc, nil, nil), Trace: &engine.Trace{Steps: steps}, Events: []run.DoneEvent{{Step: 1}}, Checks: failed}
}

func TestAFaultThatNothingReplacesProvesNoFix(t *testing.T) {
	const point = "operator: get Pod default/web #1"
	for optional, want := range map[bool]outcome{false: notExercisedHere, true: proven} {
		head := runWith()
		head.Scenario.Schedule = []scenario.Fault{{Fault: engine.Fault{Point: point}, Optional: optional}}
		both := replays{
			base: similar.ScenarioReplay{Run: runWith(check.Result{Name: "ready"})},
			head: similar.ScenarioReplay{Run: head, Attempts: &similar.Attempts{Unapplied: []string{point}}},
		}
		if got := both.outcome(); got != want {
			t.Errorf("optional: %v: want %s, got %s", optional, want, got)
		}
	}
}

func TestOnlyAViolationOnTheBaseProvesAFix(t *testing.T) {
	ready, noFault := check.Result{Name: "ready"}, check.Result{Name: check.ScheduleApplies}
	red := func(change func(*run.Result)) *run.Result {
		r := runWith(ready)
		change(r)
		return r
	}
	exit := func(at time.Duration) *run.Result {
		return red(func(r *run.Result) { r.Exits = []run.Exit{{Process: "operator", At: at}} })
	}
	for name, c := range map[string]struct {
		base *run.Result
		want outcome
	}{
		"a failed check":                 {runWith(ready), proven},
		"an exit after the event":        {exit(time.Minute), proven},
		"a wrong write without a fault":  {runWith(noFault, check.Result{Name: "once", After: engine.Point{Verb: "create"}}), proven},
		"an exit before the event":       {exit(time.Second), notStarted},
		"no watch":                       {red(func(r *run.Result) { r.Trace.Steps[0].Point.Verb = "get" }), notStarted},
		"a missing fault":                {runWith(noFault), notExercised},
		"a timeout without the fault":    {runWith(noFault, ready), notExercised},
		"a trigger that never came true": {runWith(check.Result{Name: "ready", Vacuous: true}), notExercised},
		"a rejected event":               {red(func(r *run.Result) { r.Events[0].Failed = true }), notExercised},
		"a field that the base lacks":    {runWith(check.Result{Name: check.ExpressionsFitSchemas}), notExercised},
		"a hang":                         {red(func(r *run.Result) { r.Status = run.Hung }), noVerdict},
	} {
		if got := judge(c.base, runWith()); got != c.want {
			t.Errorf("%s: want %s, got %s", name, c.want, got)
		}
	}
}
