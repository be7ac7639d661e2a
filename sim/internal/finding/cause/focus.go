package cause

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// This file keeps an explanation to the objects that the failed check reads. A real controller reconciles many objects at once,
// so the first write that differs may be about any of them.

// ObjectsOf returns a function that reports whether the expression of the named check reads an object. The result is nil for a
// check without an expression.
func ObjectsOf(scenario *run.LoadedScenario, name string) func(engine.Ref) bool {
	demand := demandOf(scenario, name)
	if demand == nil || demand.Traits().Condition.Source == "" {
		return nil
	}
	condition, err := scenario.Simulator().Catalog().Env.Compile(demand.Traits().Condition.Source)
	if err != nil {
		return nil
	}
	return func(ref engine.Ref) bool { return condition.Reads(ref.Kind, ref.Key()) }
}

// A workerID identifies the reconciles of one key of one queue, in every run of a scenario.
type workerID struct{ process, name string }

func workerOf(s *engine.Step) workerID { return workerID{s.Point.Process, s.Worker} }

// takesOf returns a note in which each worker of a run takes its key. The result is empty if no queue is traced.
func takesOf(notes []engine.Note) map[workerID]*engine.Note {
	all := map[workerID]*engine.Note{}
	for i := range notes {
		if n := &notes[i]; n.Op == protocol.QueueGet && n.Worker != "" {
			all[workerID{n.Process, n.Worker}] = n
		}
	}
	return all
}

// A focus compares a failing run with the reference run, for a check that reads some objects.
type focus struct {
	*Analyzer
	failing   *engine.Trace
	isChecked func(engine.Ref) bool
	// forks holds those of the processes under test.
	forks []fork
}

// focused returns the divergence that explains a failed check: first if that has to do with the checked objects, and otherwise
// the write with which one of those objects takes another course. differs reports that first exists.
func focused(a *Analyzer, failing *run.Result, failed *check.Result, first Divergence, differs bool) (Divergence, bool) {
	if failed == nil || !a.reference.passes || failed.After != (engine.Point{}) { // a check that a write violates names that write
		return first, differs
	}
	f := focus{Analyzer: a, failing: failing.Trace, isChecked: ObjectsOf(a.scenario, failed.Name)}
	if f.isChecked == nil {
		return first, differs
	}
	f.forks = slices.DeleteFunc(forksOf(a.reference.steps, failing.Trace.Steps), func(k fork) bool {
		isTooLate := k.isMade && k.at > failed.At
		return !a.underTest[k.process] || isTooLate
	})
	if differs && !f.isUndone(first) && f.concernsCheck(first.Request) {
		return first, true
	}
	if own, found := f.forkOfChecked(); found {
		return f.divergenceOf(own), true
	}
	return first, differs
}

// isUndone reports whether the failing run does make a write that seems omitted, and then changes the result again.
func (f focus) isUndone(d Divergence) bool {
	return d.Omitted && slices.ContainsFunc(f.forks, func(k fork) bool {
		return k.isMade && k.isAlone && slices.ContainsFunc(d.Request.Changes, func(c engine.Change) bool {
			return c.Ref == k.object && changesIndexedField(c, k.path)
		})
	})
}

// concernsCheck reports whether a write may lead to the state of a checked object. Its key has the name of a key whose reconcile
// writes such an object, or its event enqueues such a key. Without a traced queue, any write may.
func (f focus) concernsCheck(write *engine.Step) bool {
	takes := takesOf(slices.Concat(f.reference.notes, f.failing.Notes))
	own := takes[workerOf(write)]
	if own == nil {
		return true
	}
	for _, steps := range [][]engine.Step{f.reference.steps, f.failing.Steps} {
		for i := range steps {
			writer := takes[workerOf(&steps[i])]
			if writer == nil || !changesAny(&steps[i], f.isChecked) {
				continue
			}
			if writer.Key == own.Key || f.wakes(write, writer) {
				return true
			}
		}
	}
	return false
}

// wakes reports whether, in the reference run, an event of an object that a write changes enqueues the key of a note.
func (f focus) wakes(write *engine.Step, taken *engine.Note) bool {
	return slices.ContainsFunc(f.reference.notes, func(n engine.Note) bool {
		isSameKey := n.Process == taken.Process && n.Source == taken.Source && n.Key == taken.Key
		if !isSameKey || n.Op != protocol.QueueAdd || n.After == 0 {
			return false
		}
		event := &f.reference.steps[n.After-1]
		return IsDelivery(event) && changes(write, engine.ParseKey(event.Point.Kind, event.Point.Object))
	})
}

// forkOfChecked returns the first write of a checked object that the failing run lacks. Without one, it returns the first that
// undoes a right value, or else the first that sets another value, which may only be random.
func (f focus) forkOfChecked() (fork, bool) {
	for _, is := range []func(fork) bool{
		func(k fork) bool { return k.isAlone && !k.isMade },
		func(k fork) bool { return k.isAlone },
		func(k fork) bool { return k.isMade },
	} {
		if i := slices.IndexFunc(f.forks, func(k fork) bool { return f.isChecked(k.object) && is(k) }); i >= 0 {
			return f.forks[i], true
		}
	}
	return fork{}, false
}

func (f focus) divergenceOf(k fork) Divergence {
	steps := f.reference.steps
	if k.isMade {
		steps = f.failing.Steps
	}
	w := &write{name: PointName(steps[k.step].Point.Requested()), step: k.step}
	d := newDivergence(f.Analyzer, w, k.isMade, f.failing.Steps)
	request := *d.Request // one transaction may change several objects, of which the account names the first
	request.Changes = slices.DeleteFunc(slices.Clone(request.Changes), func(c engine.Change) bool { return c.Ref != k.object })
	d.Request = &request
	return d
}

// changesAny reports whether a step changes an object that satisfies is.
func changesAny(s *engine.Step, is func(engine.Ref) bool) bool {
	return slices.ContainsFunc(s.Changes, func(c engine.Change) bool { return is(c.Ref) })
}
