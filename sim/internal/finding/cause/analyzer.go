package cause

import (
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// An Analyzer compares failing runs with one reference run. It is not safe for concurrent use: see
// Clone.
type Analyzer struct {
	scenario  *run.LoadedScenario
	underTest map[string]bool // the process names of the scenario's controllers
	reference reference
	programs  ProcessSources // nil unless there are several to choose from
	culprit   BlamedProgram  // set by Blamed
	// neglectedObject is set by Blamed if the culprit ignores another course of events. Its other writes rightly differ then.
	neglectedObject *engine.Ref
}

// reference holds what an Analyzer needs from the reference run.
type reference struct {
	faults fault.Schedule
	passes bool     // the code under test violates no check in the reference run
	failed []string // the names of all failed checks
	steps  []engine.Step
	notes  []engine.Note
	index  map[engine.Point]int
	keys   map[[3]string]keyHistory // the history of each work queue key, indexed by process, queue and key
	writes []write                  // the writes of the processes under test; computed on demand, together with end
	end    finalState
}

// A keyHistory is the final state of a queue key, and the lines logged for it.
type keyHistory struct {
	fate string
	log  []string
}

// New returns an analyzer whose reference is the run r, which had the given faults in addition to
// those of its scenario.
func New(r *run.Result, faults fault.Schedule) *Analyzer {
	a := &Analyzer{scenario: r.Scenario, underTest: map[string]bool{}}
	for _, c := range r.Scenario.Controllers {
		a.underTest[c.Name] = true
	}
	a.reference = reference{
		faults: faults, passes: len(a.Violations(r)) == 0, failed: r.Failed(), steps: r.Trace.Steps, notes: r.Trace.Notes,
		index: map[engine.Point]int{}, keys: map[[3]string]keyHistory{},
	}
	for i := range r.Trace.Steps {
		a.reference.index[r.Trace.Steps[i].Point] = i
	}
	for _, k := range a.keys(r.Trace, r.Trace.End) {
		a.reference.keys[idOf(k)] = keyHistory{fateOf(k), normalizedLog(k)}
	}
	return a
}

// Clone returns an analyzer with the same reference run that may be used concurrently with a.
func (a *Analyzer) Clone() *Analyzer {
	clone := *a
	clone.reference.end = nil // end caches its results, so clones must not share it
	return &clone
}
