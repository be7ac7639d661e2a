package triage

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/finding/consequence"
	"github.com/vmreplay/vmreplay/sim/internal/finding/healing"
	"github.com/vmreplay/vmreplay/sim/internal/finding/ids"
	"github.com/vmreplay/vmreplay/sim/internal/findings"
	"github.com/vmreplay/vmreplay/sim/internal/loop"
	"github.com/vmreplay/vmreplay/sim/internal/operator/diagnose"
	"github.com/vmreplay/vmreplay/sim/internal/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/subject/workspace"
	"github.com/vmreplay/vmreplay/sim/internal/triage/doubt"
	"github.com/vmreplay/vmreplay/sim/internal/world/stop"
)

// grounds are what other runs than the failing one contribute to a doubt. The fields are as in Violation.
type grounds struct {
	reference   *doubt.Reference
	needsTiming bool
	// claim may be nil.
	claim *loop.Claim
}

// collect decides whether the failure of a search is doubtful, and records it.
func (t *Triage) collect(about *findings.Report, f *findings.Finding, g grounds, draft workspace.Draft) error {
	t.Findings.joinKin(f)
	t.judge(f, g)
	if g.reference != nil {
		t.weigh(f, about.Scenario, g.reference.NeverReady)
	}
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
		if g.reference != nil && stop.Hurried(t.Scope.Context()) {
			d := g.reference.JudgeUnfinished(len(f.Schedule))
			f.Doubt, f.Remedy = d.Needs, d.Remedy
		}
		return
	}
	run := f.Diagnosis.Run
	if program := t.Subject.AbsentComponent(run); program != "" && healing.Applies(run.Story, f.Cause.Check) {
		f.Doubt, f.Remedy = program, "run that program too, or add a neighbour that removes its finalizer"
		findings.Rename(f, ids.OfMistake(ids.AbsentComponent, program, ""))
		return
	}
	failure := &doubt.Failure{Run: run, Check: f.Cause.Check, Faulted: len(f.Schedule) > 0, Mark: f.Diagnosis.Writer, Healing: f.Healing, NeedsTiming: g.needsTiming}
	if !oracle.TraitsOf(f.Cause.Check).NeedsEvidence { // otherwise the plan has decided
		failure.Excuse = oracle.ExcuseFor(run, f.Cause.Check)
	}
	if g.claim != nil {
		failure.Excuse = cmp.Or(failure.Excuse, g.claim.Excuse)
	}
	d := doubt.BackOff(diagnose.Processes(t.Subject.Operator), failure)
	if g.reference != nil {
		d = cmp.Or(d, g.reference.Judge(failure))
	}
	f.Doubt, f.Remedy = d.Needs, d.Remedy
}

// weigh lowers the rank of a failure in a generated scenario if its trigger is unlikely or its effect slight, and says why.
func (t *Triage) weigh(f *findings.Finding, scenario string, neverReady bool) {
	if f.Diagnosis == nil {
		return
	}
	c := consequence.Circumstances{Faults: f.Schedule, Healing: f.Healing, Rank: f.Rank, NeverReady: neverReady}
	if g := t.Findings.GroupOf(f, scenario); g != nil && c.Healing.Way == "" && len(g.Shown.Schedule) > 0 {
		c.Healing = g.Shown.Healing // a search measures it only for the first failure of a mistake
	}
	if level, reason := consequence.Weigh(f.Consequence, f.Diagnosis.Run, f.Cause.Check, c); level != f.Consequence {
		f.Notes = append(f.Notes, fmt.Sprintf("the rank is %s and not %s, because %s", level, f.Consequence, reason))
		f.Consequence = level
	}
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
