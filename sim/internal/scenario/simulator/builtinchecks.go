package simulator

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// evaluate returns the results of the scenario's checks, followed by the built-in checks that
// failed.
func (w *SimulatedCluster) evaluate(find func(schema.GroupResource) string) []check.Result {
	if g, ok := w.grace(); ok {
		w.monitor.Forgive(g)
	}
	results := append(w.monitor.Finish(w.Engine.Trace()), w.compiled.sim.lint.Mistakes(w.Scenario.Scenario, w.Engine.Trace())...)
	add := func(name, message string) {
		if message != "" {
			results = append(results, check.Result{Name: name, Message: message, At: w.Engine.Trace().End, Pos: w.Scenario.Pos})
		}
	}
	timeline, informers := w.timeline.problems()
	switch stop := w.Engine.Stopped(); stop.Cause {
	case engine.StopPanic:
		add(check.NoPanic, run.ExitMessages(w.exits(), true))
		timeline, informers = nil, nil // the run ended early, so later events could not happen
	case engine.StopHotLoop, engine.StopBudget:
		add(check.HotLoop, check.WhyStopped(w.Engine.Trace(), stop))
		timeline, informers = nil, nil
	}
	if w.Engine.Stopped().Cause != engine.StopPanic {
		results = w.addRecovered(results)
	}
	results = w.addForbidden(results)
	if w.Scenario.Grace > 0 {
		// The scenario is a saved finding, whose faults were found for one variant of the
		// controller. Another variant may never make the requests that the faults target, and so
		// never trigger the events.
		timeline, informers = nil, nil
	}
	results = w.addUnapplied(results)
	if len(timeline) > 0 {
		add(check.TimelineHappens, joinProblems(timeline))
		results[len(results)-1].Pos = timeline[0].pos
	}
	add(check.InformersApply, strings.Join(informers, "\n"))
	add(check.NoExit, run.ExitMessages(w.exits(), false))
	add(check.Unserved, w.unserved(find))
	return results
}

// addUnapplied adds a failed check if a fault that is not optional had no effect. The result points
// at the first such fault in the file.
func (w *SimulatedCluster) addUnapplied(results []check.Result) []check.Result {
	left := slices.DeleteFunc(slices.Clone(w.Engine.Unapplied()), func(point string) bool {
		return slices.ContainsFunc(w.Scenario.Schedule, func(f scenario.Fault) bool { return f.Point == point && f.Optional })
	})
	if len(left) == 0 || w.Engine.Stopped().Cause != "" || w.Scenario.Grace > 0 {
		return results
	}
	r := check.Result{Name: check.ScheduleApplies, Message: "these faults of the schedule had no effect:", At: w.Engine.Trace().End, Pos: w.Scenario.Pos}
	if i := slices.IndexFunc(w.Scenario.Schedule, func(f scenario.Fault) bool { return f.Point == left[0] }); i >= 0 {
		r.Pos = w.Scenario.Schedule[i].Pos
	}
	for _, point := range left {
		r.Message += "\n" + point
		if w.bound == 0 { // a search has many unapplied faults and never prints the reason
			r.Message += ": " + w.whyUnapplied(point)
		}
	}
	return append(results, r)
}

// whyUnapplied explains why a fault had no effect: the request or event that point names never
// occurred, or the fault does not apply to it.
func (w *SimulatedCluster) whyUnapplied(point string) string {
	steps := w.Engine.Trace().Steps
	named := func(name string) *engine.Step {
		i := slices.IndexFunc(steps, func(s engine.Step) bool { return s.Point.String() == name })
		if i < 0 {
			return nil
		}
		return &steps[i]
	}
	reached := named(run.ExactPoint(w.Engine.Trace(), point))
	if reached == nil {
		return notReached(point, w.Engine.Trace())
	}
	text := fmt.Sprintf("reached at %s, but the fault has no effect there", check.FormatTime(reached.At))
	for _, f := range w.Scenario.Schedule {
		if run.ExactPoint(w.Engine.Trace(), f.Point) == reached.Point.String() && !slices.Contains(w.Engine.Unapplied(), f.Point) {
			return fmt.Sprintf("%s: a decision takes one fault, and %q has selected the same decision", text, f.Point)
		}
	}
	theft := engine.Point{Process: engine.User, Verb: engine.VerbSteal, Kind: "Lease", Object: "of " + reached.Point.Process, N: 1}
	if s := named(theft.String()); s != nil && s.Class() != engine.ClassOK {
		text += ": " + s.Outcome
	}
	return text
}
