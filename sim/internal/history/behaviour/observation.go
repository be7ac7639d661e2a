package behaviour

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// An Observation is the trace of a run, with the processes under test.
type Observation struct {
	Trace     *engine.Trace
	Processes []string
	// Blocks holds the IDs of the blocks of statements that ran.
	Blocks []uint64
	// From and To limit the comparison to Trace.Steps[From:To], such as the steps of one spec. A To of 0 means the end.
	// The steps of a spec's own requests should have the process engine.User.
	From, To int
	// Outcomes has the result of a spec, or of each check of a written scenario.
	Outcomes []Passing
	// Unapplied lists the faults of the schedule that had no effect. Such a run is not compared.
	Unapplied []string
}

// A Passing says whether a spec or a check has passed.
type Passing struct {
	// Name is "the spec", or "the check NAME".
	Name   string
	Failed bool
	// Message describes the failure. It is shown, but not compared.
	Message string

	// check is the name of the check, or "" for a spec.
	check string
}

// ObservationOf returns the observation of a result, or nil if there is no result or it has no verdict.
func ObservationOf(r *run.Result) *Observation {
	if r == nil || r.Status != run.Judged || len(r.Trace.Steps) == 0 {
		return nil
	}
	result := &Observation{Trace: r.Trace, Blocks: r.Blocks, Outcomes: outcomesOf(r.Checks)}
	untraced := r.UntracedChecks()
	result.Outcomes = slices.DeleteFunc(result.Outcomes, func(o Passing) bool { return slices.Contains(untraced, o.check) })
	result.Unapplied = slices.DeleteFunc(slices.Clone(r.Unapplied), func(point string) bool {
		return slices.ContainsFunc(r.Scenario.Schedule, func(f scenario.Fault) bool { return f.Point == point && f.Optional })
	})
	for _, c := range r.Scenario.Controllers {
		if c.Type == run.TypeTree {
			result.Processes = append(result.Processes, c.Name)
		}
	}
	return result
}

// End returns the state at the end of the run.
func (r *Observation) End() oracle.State { return r.At(r.Trace.End) }

// At returns the state at a time.
func (r *Observation) At(t time.Duration) oracle.State { return state.StateAt(r.Trace, r.Processes, t) }

// builtIn has the aspects of the built-in checks that say what the operator does.
var builtIn = map[string]Aspect{check.NoPanic: Crashes, check.NoExit: Crashes, check.HotLoop: Requeues, check.NoForbidden: APIRequests}

// outcomesOf also lists the built-in checks that pass, which a result leaves out.
func outcomesOf(results []check.Result) (all []Passing) {
	results = slices.Clone(results)
	for _, name := range slices.Sorted(maps.Keys(builtIn)) {
		if !slices.ContainsFunc(results, func(r check.Result) bool { return r.Name == name }) {
			results = append(results, check.Result{Name: name, OK: true})
		}
	}
	for _, r := range results {
		all = append(all, Passing{Name: "the check " + r.Name, Failed: !r.OK, Message: r.Message, check: r.Name})
	}
	return all
}

// to returns the index after the last compared step.
func (r *Observation) to() int { return cmp.Or(r.To, len(r.Trace.Steps)) }

func (r *Observation) isOperator(process string) bool { return slices.Contains(r.Processes, process) }

// Comparable reports whether there is a run, and whether all faults of its schedule have taken effect.
func (r *Observation) Comparable() bool { return r != nil && len(r.Unapplied) == 0 }

// Created returns the time at which an object is first written, or the end of the run.
func (r *Observation) Created(ref engine.Ref) time.Duration {
	for _, step := range r.Trace.Steps {
		if slices.ContainsFunc(step.Changes, func(c engine.Change) bool { return c.Ref == ref }) {
			return step.At
		}
	}
	return r.Trace.End
}
