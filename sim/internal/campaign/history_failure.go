package campaign

import (
	"cmp"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/healing"
	"github.com/vmreplay/vmreplay/sim/internal/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/simrun"
	"github.com/vmreplay/vmreplay/sim/internal/subject/prepare"
	"github.com/vmreplay/vmreplay/sim/internal/triage"
	"github.com/vmreplay/vmreplay/sim/internal/workload"
	"github.com/vmreplay/vmreplay/sim/internal/workload/histories"
	"github.com/vmreplay/vmreplay/sim/internal/world/stop"
)

// Found implements histories.Host. It runs the failing history twice more, the second time in a fresh
// process, and reports the violation.
func (k *SampleHistories) Found(failure *histories.Failure) error {
	hs, name := k.all, failure.Cause.Check
	sc := k.scenario(failure.History)
	sc.Checks.Oracles, sc.Checks.Only = true, name
	l, _, err := hs.Runner.Load(sc)
	if l == nil {
		if stop.Aborted(hs.Scope.Context()) {
			hs.Triage.Findings.LeaveUnfinished(sc.Name, name)
		}
		return err
	}
	defer l.Close()
	about := hs.Triage.NewReport(sc)
	// A baseline entry needs the budget that runs this history.
	about.Budget = max((hs.Limit+historiesPerSchedule-1)/historiesPerSchedule, 1)
	c := hs.Runner.forFinding(l)
	c.References = hs.references
	r := hs.Runner.Run(c)
	if r.Status == simrun.Aborted {
		hs.Triage.Findings.LeaveUnfinished(sc.Name, name)
		return nil
	}
	failed := histories.FailedCheck(r, name)
	if failed == nil {
		if r.Status == simrun.Judged {
			r.Status, r.Detail = simrun.Nondeterministic, "the check "+name+" failed in one run, and passes in the next"
		}
		hs.Triage.Inconclusive(about, r)
		return nil
	}
	putFirst(r, failure.Wrong)
	if len(failure.History.Steps)+len(failure.History.Initial) == 0 && !oracle.IsContract(name) {
		hs.Subject.Distrusted[sc.Sample] = true
	}
	return k.report(sc, c, &triage.Violation{About: about, Run: r, Check: failed, Class: failure, Reference: hs.FaultFree.reference(sc)})
}

// report completes and reports the violation of a history, whose run was that of the case c.
func (k *SampleHistories) report(sc *workload.Scenario, c Case, v *triage.Violation) error {
	hs, r := k.all, v.Run
	v.Processes, v.Trigger, v.Notes = []string{sc.Sample.Process()}, TriggerOf(sc), prepare.SampleNotes(sc.Sample)
	isState := !histories.Recreates(r)                           // creating an object again and again is an event, which cannot heal
	isState = isState && v.Check.Name != oracle.FieldsHaveEffect // nor can an edit that has changed nothing
	if len(r.Violations) > 0 && isState && !oracle.IsContract(v.Check.Name) {
		v.Typical = k.typicalRun()
	}
	if !v.Class.Evident {
		v.Notes = hs.Guesses.Notes(sc, r)
	}
	if d := prepare.FirstDenial(r); d != nil && hs.Permissions.Allow(d) {
		v.Message, v.Notes = d.Text(), append(v.Notes, hs.Permissions.GrantedNote())
	}
	if isState {
		v.Healing = hs.Runner.healingOf(c, v.Check.Name)
	}
	if v.Check.Name == oracle.Repairs && v.Healing.Way == healing.AtRestart {
		v.Why = "A restart restores it, so its events requeue nothing: a watch such as Owns is probably missing."
	}
	v.NeedsLag = hs.Runner.needsLag(c, v.Check.Name)
	f, err := hs.Triage.Report(v)
	if err == nil && f.ID != v.Class.ID {
		v.Class.Place = f.ID
	}
	if err == nil && f.Doubt != "" && !hs.FaultFree.isUnhealthy(sc) { // all histories of an unhealthy sample have the same doubt
		v.Class.Provisional = true
	}
	return err
}

// typicalRun returns the run of the sample's creation with call stacks, or nil.
func (k *SampleHistories) typicalRun() *engine.Trace {
	if k.typical == nil {
		if r, _ := k.all.Runner.runDetailed(k.creation); r != nil {
			k.typical = r.Trace
		}
	}
	return k.typical
}

// Repeated implements histories.Host.
func (k *SampleHistories) Repeated(failure *histories.Failure) {
	if g := k.all.Triage.Findings.WithID(cmp.Or(failure.Place, failure.ID)); g != nil {
		g.AddFields(failure.Fields...)
	}
}
