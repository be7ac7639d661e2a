package campaign

import (
	"cmp"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/consequence"
	"github.com/vmreplay/vmreplay/sim/internal/finding/ids"
	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/diagnose"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/doubt"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/stop"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

// A doubter judges the failures of one sample.
type doubter struct {
	stages *Stages
	// reference is the assessment of the sample's creation. If it is nil, hardly any failure is doubtful.
	reference *doubt.Reference
}

// judgeOf returns the loop.Violation.Judge for the failures of a scenario. sc is nil if the user wrote the scenario.
func (ff *FaultFree) judgeOf(sc *history.Scenario) func(*loop.Violation, *finding.Finding) {
	return doubter{ff.Stages, ff.reference(sc)}.judge
}

func (j doubter) judge(v *loop.Violation, f *finding.Finding) {
	d := j.doubtAbout(v, f)
	f.Doubt, f.Remedy = d.Needs, d.Remedy
	f.SetLacksInput(d.LacksInput)
	if j.reference != nil {
		j.stages.Triage.Weigh(f, v.About.Scenario, j.reference.NeverReady)
	}
}

// doubtAbout returns the doubt about a failure. A doubtful failure keeps the ID of its mistake, which thus stays the same
// when the user settles the doubt. Only the deletions that wait for one absent program are renamed to share an ID, because
// no mistake of the operator is involved.
func (j doubter) doubtAbout(v *loop.Violation, f *finding.Finding) doubt.Doubt {
	st, ref := j.stages, j.reference
	if f.Diagnosis == nil {
		if ref != nil && stop.Hurried(st.Scope.Context()) {
			return ref.JudgeUnfinished(len(f.Schedule))
		}
		return doubt.Doubt{Needs: f.Doubt, Remedy: f.Remedy}
	}
	run := f.Diagnosis.Run
	if program := st.Subject.AbsentComponent(run); program != "" && consequence.HealingApplies(run.Scenario, f.Cause.Check) {
		f.Rename(ids.OfMistake(ids.AbsentComponent, program, ""))
		return doubt.Doubt{Needs: program, Remedy: "run that program too, or add a neighbour that removes its finalizer", LacksInput: true}
	}
	failure := &doubt.SampleFailure{Run: run, Check: f.Cause.Check, Faulted: len(f.Schedule) > 0, Mark: f.Diagnosis.Writer, Healing: f.Healing, NeedsTiming: v.NeedsTiming}
	if !oracle.TraitsOf(f.Cause.Check).NeedsEvidence { // otherwise the plan has decided
		failure.Excuse = oracle.ExcuseFor(run, f.Cause.Check)
	}
	if v.Claim != nil {
		failure.Excuse = cmp.Or(failure.Excuse, v.Claim.Excuse)
	}
	d := doubt.BackOff(diagnose.Processes(st.Subject.Operator), failure)
	if ref != nil {
		d = cmp.Or(d, ref.Judge(failure))
	}
	return d
}
