package campaign

import (
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/history/generate"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/diagnose"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

// unfounded returns why a learned check expects too much of the run of a failure, or "". Such a check knows only the runs
// without faults, and a fault may lead to a run that ends otherwise and rightly so.
func (ff *FaultFree) unfounded(t *loop.T, sc *history.Scenario, f *finding.Finding) string {
	switch {
	case ff.changesHistory(t, sc, f):
		return "delays of the user's actions, because the end state depends on when they arrive"
	case f.Diagnosis == nil || len(f.Schedule) == 0:
		return ""
	}
	r := f.Diagnosis.Run
	l := state.NewLedger(r.Trace, diagnose.Processes(ff.Subject.Operator))
	switch {
	case f.Cause.Check == oracle.SameEnd && lacksOnlyUnneeded(r, l, sc.Sample.GetKind()):
		return "objects that a fault kept from being created before their " + sc.Sample.GetKind() + " was deleted"
	case f.Cause.Check == oracle.NoMoreThanNeeded && isAnotherTick(r, l):
		return "objects of different ticks of the schedule, which a fault makes overlap"
	}
	return ""
}

// lacksOnlyUnneeded reports whether a run ends without an object of the sample's kind, and lacks nothing but objects that it
// has never had. The operator need not create anything for an object that is gone.
func lacksOnlyUnneeded(r *run.Result, l *state.Ledger, kind string) bool {
	end := l.End()
	i := slices.IndexFunc(r.Scenario.Expect, func(c check.Check) bool { return c.Name == oracle.SameEnd })
	if i < 0 || slices.ContainsFunc(end.Specs(), func(o *state.Object) bool { return o.Content()["kind"] == kind }) {
		return false
	}
	ends, is := r.Scenario.Expect[i].Demand.(*check.Ends)
	return is && !slices.ContainsFunc(ends.Mismatches(func(kind, key string) map[string]any { return end.Content(engine.ParseKey(kind, key)) }),
		func(m check.Mismatch) bool {
			return slices.ContainsFunc(l.Objects, func(o *state.Object) bool { return o.Ref == m.Object })
		})
}

// tickOf returns the minute in which an object was created. A cron schedule ticks only at whole minutes.
func tickOf(o *state.Object) time.Time {
	return jsonobj.Time(o.Content(), "metadata", "creationTimestamp").Truncate(time.Minute)
}

// isAnotherTick reports whether the object that exceeds a bound is the only one of its tick of a cron schedule.
func isAnotherTick(r *run.Result, l *state.Ledger) bool {
	broke := generate.FailedCheck(r, oracle.NoMoreThanNeeded)
	i := slices.IndexFunc(l.Objects, func(o *state.Object) bool {
		return broke != nil && o.Created() >= 0 && r.Trace.Steps[o.Created()].Point == broke.After
	})
	if i < 0 || !slices.ContainsFunc(l.Objects[:i], func(o *state.Object) bool { return o.IsSpec() && state.HasSchedule(o.Content()) }) {
		return false
	}
	surplus := l.Objects[i]
	return !slices.ContainsFunc(l.Objects[:i], func(o *state.Object) bool {
		return o.Creator() == state.ByOperator && o.Ref.Kind == surplus.Ref.Kind && tickOf(o).Equal(tickOf(surplus))
	})
}

// changesHistory reports whether the faults of a failure amount to another history of the user, whose end state the
// scenario does not know.
//
// Suppose that the user creates an object and edits it 90 s later, and that the operator declines the edit. A fault that
// delays the creation by 89.995 s makes the edit arrive while the operator still creates the children, so the edit takes
// effect. The end state differs from that of the run without faults, but it is not wrong.
//
// A delay of the user's action is therefore a fault only if the scenario ends as a fresh object with its last spec does.
// If it does not, the histories without faults decide whether that is a mistake.
func (ff *FaultFree) changesHistory(t *loop.T, sc *history.Scenario, f *finding.Finding) bool {
	movesUser := slices.ContainsFunc(f.Schedule, func(fault engine.Fault) bool { return fault.Process() == engine.User })
	edits := slices.ContainsFunc(sc.History.Steps, func(step action.Step) bool { _, is := step.Action.(action.Edit); return is })
	if f.Cause.Check == oracle.SameEnd && movesUser && len(sc.History.Supplies) > 0 {
		return true // a delayed supply arrives late, which a history without faults tests
	}
	if movesUser && f.Diagnosis != nil && f.Cause.Check == oracle.SameEnd && isReordered(f.Diagnosis.Run) {
		return true
	}
	if f.Cause.Check != oracle.SameEnd || !movesUser || !edits && sc.Previous == nil {
		return false
	}
	alone := *sc
	alone.Name, alone.Checks = sc.Name+"-against-fresh", oracle.Checks{Oracles: true, Only: oracle.PathIndependent}
	r := t.One(loop.Case{World: ff.Loader.World(&alone), Seed: ff.Loader.Runner.Seed}).Result
	return generate.FailedCheck(r, oracle.PathIndependent) != nil || len(r.NotCompared) > 0
}

// isReordered reports whether the user's actions happen in another order than their times in the timeline say. A creation
// that follows the deletion of what it refers to, for example, is another history.
func isReordered(r *run.Result) bool {
	var latest time.Duration
	for _, e := range r.Events {
		if at := r.Scenario.Timeline[e.Index].At; at != nil {
			if *at < latest {
				return true
			}
			latest = *at
		}
	}
	return false
}
