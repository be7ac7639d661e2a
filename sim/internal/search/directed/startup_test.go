package directed

import (
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/search/looptest"
)

func TestEventsOfTheStartUpComeFirstOnlyForItsLines(t *testing.T) {
	const (
		lateEvent   = "operator: deliver Shaft main ADDED #1"
		failedWrite = "operator: update Gear a #1"
	)
	world := &looptest.ScriptedWorld{Script: func(r *looptest.ScriptedRun) {
		shaft := engine.Ref{Kind: "Shaft", Name: "main"}
		gear := engine.Ref{Kind: "Gear", Name: "a"}
		r.Write("operator", "create", shaft, map[string]any{})
		r.Deliver("operator", engine.Added, shaft)
		r.Write(engine.User, "create", gear, map[string]any{})
		r.Write("operator", "update", gear, map[string]any{}, "main.go:5 sync")
	}}
	for syncAfter, want := range map[int]string{2: lateEvent, 3: failedWrite} {
		r := world.Load(loop.Case{Stacks: true})().Result
		r.Trace.Ran = []engine.Ran{{After: syncAfter, Functions: []string{"main.go:3 sync"}}}
		g := mustGoal(t, finished)
		n := &node{progress: g.Measure(r), root: g.Measure(r)}
		g.rate(n, r, []fault.Schedule{{{Point: failedWrite, Effect: fault.Status(500)}}, {{Point: lateEvent, Delay: time.Second}}})
		if got := n.Take(NewExperience()).Move[0].Point; got != want {
			t.Errorf("if the line's function first runs after %d steps, the first fault is at %q, want %q", syncAfter, got, want)
		}
	}
}

func TestLinesThatOnlyTheStartUpLogs(t *testing.T) {
	g := mustGoal(t, finished)
	for last, want := range map[time.Duration]bool{time.Second: true, time.Minute: false} {
		r := logging("finished with the gear x", "finished with the gear y")
		r.Trace.Notes[1].At = last
		if got := g.ShowsOnlyBefore(r, 20*time.Second); got != want {
			t.Errorf("with the last line at %s: got %v", last, got)
		}
	}
}
