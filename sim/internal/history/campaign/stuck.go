package campaign

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/history/generate"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/search/triage"
)

// blameReference examines a run that ends differently from the reference run of sc, which is the run without faults.
// Sometimes the reference run is the one at fault: the operator gets stuck, and a restart frees it. blameReference
// then reports the reference run, attributes the failure to that finding, and returns true. sc and run may be nil.
func (ff *FaultFree) blameReference(t *loop.T, sc *history.Scenario, about *finding.Report, cause cause.Cause, run *run.Result) (blamed bool, err error) {
	if sc == nil || cause.Check != oracle.SameEnd || run == nil || t.Stopped() {
		return false, nil
	}
	if sc.Like != nil { // the expected state comes from there
		sc = sc.Like
	}
	if ff.stuck == nil {
		ff.stuck = map[string]*finding.Group{}
	}
	g, examined := ff.stuck[sc.Name]
	if !examined && !sc.Generated { // a generated history has passed the oracles
		g, err = ff.reportStuck(t, sc, oracle.Checks{Oracles: true, Only: oracle.RestartChangesNothing}, nil)
	}
	if g == nil && err == nil && ff.getsFurther(t, sc, run) {
		g, err = ff.reportStuck(t, sc, oracle.Checks{FinalState: reachedBy(sc, run), Only: oracle.SameEnd}, run)
	}
	ff.stuck[sc.Name] = g
	if g != nil {
		ff.Triage.Findings.Attribute(g, about.Scenario, cause.ID())
	}
	return g != nil, err
}

// getsFurther reports whether the sample becomes ready in a run, but not in the reference run of sc.
func (ff *FaultFree) getsFurther(t *loop.T, sc *history.Scenario, r *run.Result) bool {
	if len(sc.History.Steps) > 0 || !ff.Subject.Ready(sc.Sample, r.Trace) {
		return false
	}
	_, baseline := ff.runDetailed(t, sc)
	return baseline != nil && !ff.Subject.Ready(sc.Sample, baseline.Trace)
}

// reachedBy returns the phase and the conditions that the sample has at the end of a run, as a final state.
func reachedBy(sc *history.Scenario, r *run.Result) (objects []map[string]any) {
	for ref, o := range state.Written(sc.Sample.Process(), r.Trace) {
		if o["kind"] != sc.Sample.GetKind() || ref.Name != sc.Sample.GetName() {
			continue
		}
		reached, _ := o["status"].(map[string]any)
		wanted := map[string]any{}
		for _, field := range slices.Concat(state.PhaseFields, []string{"conditions", "ready"}) {
			wanted[field] = reached[field]
		}
		if status, ok := state.Common(wanted, wanted); ok {
			objects = append(objects, map[string]any{"apiVersion": o["apiVersion"], "kind": o["kind"], "metadata": o["metadata"], "status": status})
		}
	}
	return objects
}

// reportStuck runs sc without faults and with other checks, of which one is enabled. If that check fails, it
// reports the violation and returns its finding. further is the run that gets further, or nil.
func (ff *FaultFree) reportStuck(t *loop.T, sc *history.Scenario, checks oracle.Checks, further *run.Result) (*finding.Group, error) {
	alone := *sc
	alone.Name, alone.Checks = sc.Name+"-without-faults", checks
	c, r := ff.runDetailed(t, &alone)
	if r == nil || generate.FailedCheck(r, checks.Only) == nil {
		return nil, nil
	}
	v := loop.Violation{
		About: ff.NewReport(&alone), Run: r, Check: checks.Only, Processes: []string{sc.Sample.Process()},
		Judge: ff.judgeOf(sc), Passing: further, NoFormerID: further != nil,
		Trigger: TriggerOf(sc), Notes: ff.Guesses.Notes(sc, r), Study: triage.Examine(t, c, r, checks.Only, true),
		Why: "The run without faults is stuck: a run with a fault or a restart gets further.",
	}
	v.About.Budget = max(ff.Triage.Budget, 1) // a smaller search may not examine the reference run
	i := slices.IndexFunc(r.Violations, func(other run.OracleFailure) bool { return other.Check == v.Check })
	if further == nil && i >= 0 {
		v.Claim = generate.MissedWork(sc.Sample.GetKind(), r.Violations[i].Differences[0].Object.Kind)
	}
	verdict := t.Report(v)
	return ff.Triage.Findings.WithID(verdict.ID), verdict.Unsaved
}
