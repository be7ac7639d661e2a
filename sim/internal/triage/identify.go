package triage

import (
	"cmp"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/faults"
	"github.com/vmreplay/vmreplay/sim/internal/finding/healing"
	"github.com/vmreplay/vmreplay/sim/internal/finding/rootcause"
	"github.com/vmreplay/vmreplay/sim/internal/operator/diagnose"
	"github.com/vmreplay/vmreplay/sim/internal/subject/workspace"
	"github.com/vmreplay/vmreplay/sim/internal/triage/doubt"
	"github.com/vmreplay/vmreplay/sim/internal/world/stop"
)

// Identify gives a failure of a search for faults the ID of its mistake.
func Identify(f *faults.Finding) { identify(f, f.ID) }

func rename(f *faults.Finding, id string) {
	if id != f.ID {
		f.ID, f.FormerIDs = id, append(f.FormerIDs, f.ID)
	}
}

// grounds are what other runs than the failing one contribute to a doubt. The fields are as in Violation.
type grounds struct {
	reference *doubt.Reference
	needsLag  bool
}

// collect ranks a failure, decides whether the failure is doubtful, and records it.
func (t *Triage) collect(about *faults.Report, f *faults.Finding, g grounds, draft workspace.Draft) error {
	if t.Selector != nil && !t.Selector.Selects(f) {
		return nil
	}
	if d := f.Diagnosis; d != nil {
		f.Rank = d.RankWith(f.Healing)
		t.judge(f, g)
	}
	if f.Doubt == "" && t.mayBeKnown(f) {
		t.Findings.LeaveUnfinished(about.Scenario, f.Cause.Check)
		return nil
	}
	return t.record(about, f, draft)
}

// judge sets the doubt of a diagnosed failure. A doubtful failure keeps the ID of its mistake, which thus stays the same
// when the user settles the doubt. Only the deletions that wait for one absent program share an ID, because no
// mistake of the operator is involved.
func (t *Triage) judge(f *faults.Finding, g grounds) {
	run := f.Diagnosis.Run
	if program := t.Subject.AbsentComponent(run); program != "" && healing.Applies(run.Story, f.Cause.Check) {
		f.Doubt, f.Remedy = program, "run that program too, or add a neighbour that removes its finalizer"
		rename(f, rootcause.Mistake{Class: "absent-component", Where: program}.ID())
		return
	}
	failure := &doubt.Failure{Run: run, Check: f.Cause.Check, Faulted: len(f.Schedule) > 0, Mark: f.Diagnosis.Writer, Healing: f.Healing, NeedsLag: g.needsLag}
	d := doubt.BackOff(diagnose.Processes(t.Subject.Operator), failure)
	if g.reference != nil {
		d = cmp.Or(d, g.reference.Judge(failure))
	}
	f.Doubt, f.Remedy = d.Needs, d.Remedy
}

// mayBeKnown reports whether a failure may be a finding that is known under another ID, because the search was stopped
// before it had shrunk and diagnosed the failure. Reporting it as new could fail a gate for a bug that the baseline
// accepts, or that the base of a comparison has too.
func (t *Triage) mayBeKnown(f *faults.Finding) bool {
	c := t.Findings
	if !stop.Hurried(t.Scope.Context()) || c.HasFinding(f.ID) || slices.ContainsFunc(c.Baseline, func(k faults.Known) bool { return k.ID == f.ID }) {
		return false
	}
	return len(c.groups)+len(c.Baseline) > 0 || t.Withholder != nil
}

// identify gives a failure the ID of its mistake. former is the failure's ID in earlier releases, which stays if the
// diagnosis shows no mistake.
func identify(f *faults.Finding, former string) {
	f.ID, f.FormerIDs = former, nil
	if f.Diagnosis == nil {
		return
	}
	for _, m := range []rootcause.Mistake{f.Diagnosis.Former, f.Diagnosis.Mistake} {
		if m != (rootcause.Mistake{}) {
			rename(f, m.ID())
		}
	}
}
