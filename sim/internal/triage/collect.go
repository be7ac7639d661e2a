package triage

import (
	"cmp"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/finding/healing"
	"github.com/vmreplay/vmreplay/sim/internal/finding/ids"
	"github.com/vmreplay/vmreplay/sim/internal/findings"
	"github.com/vmreplay/vmreplay/sim/internal/operator/diagnose"
	"github.com/vmreplay/vmreplay/sim/internal/subject/workspace"
	"github.com/vmreplay/vmreplay/sim/internal/triage/doubt"
	"github.com/vmreplay/vmreplay/sim/internal/world/stop"
)

// grounds are what other runs than the failing one contribute to a doubt. The fields are as in Violation.
type grounds struct {
	reference *doubt.Reference
	needsLag  bool
}

// collect decides whether the failure of a search is doubtful, and records it.
func (t *Triage) collect(about *findings.Report, f *findings.Finding, g grounds, draft workspace.Draft) error {
	t.judge(f, g)
	if f.Doubt == "" && t.mayBeKnown(f) {
		findings.DoubtNovelty(f)
	}
	decision := t.decide(about, f, draft)
	switch {
	case decision == Drop:
		return nil
	case stop.Hurried(t.Scope.Context()) && t.Findings.AddLookAlike(about, f):
		return nil
	case decision == Withhold:
		t.Findings.add(about, f, about.Scenario)
		return nil
	}
	_, _, err := t.publish(about, f, about.Scenario, func() error {
		f.Account.Search = t.Command.text(max(about.Budget, t.Budget))
		return t.Folders.Store(about, f, draft)
	})
	return err
}

// judge sets the doubt of a failure. A doubtful failure keeps the ID of its mistake, which thus stays the same
// when the user settles the doubt. Only the deletions that wait for one absent program share an ID, because no
// mistake of the operator is involved.
func (t *Triage) judge(f *findings.Finding, g grounds) {
	if f.Diagnosis == nil {
		// Without a run, nothing shows that the failure is independent of what the sample lacks.
		if ref := g.reference; ref != nil && ref.Obstacle != nil && stop.Hurried(t.Scope.Context()) {
			f.Doubt, f.Remedy = ref.Obstacle.Needs, ref.Obstacle.Remedy
		}
		return
	}
	run := f.Diagnosis.Run
	if program := t.Subject.AbsentComponent(run); program != "" && healing.Applies(run.Story, f.Cause.Check) {
		f.Doubt, f.Remedy = program, "run that program too, or add a neighbour that removes its finalizer"
		findings.Rename(f, ids.OfMistake(ids.AbsentComponent, program, ""))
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
// before it had shrunk and diagnosed the failure. The finding may be an earlier one, one that the baseline accepts, or
// one that the base of a comparison has too.
func (t *Triage) mayBeKnown(f *findings.Finding) bool {
	c := t.Findings
	if !stop.Hurried(t.Scope.Context()) || c.HasFinding(f.ID) || slices.ContainsFunc(c.Baseline, func(k findings.Known) bool { return k.ID == f.ID }) {
		return false
	}
	isCompared := t.Decide != nil && !t.FollowsReport
	return len(c.Groups)+len(c.Baseline) > 0 || isCompared
}
