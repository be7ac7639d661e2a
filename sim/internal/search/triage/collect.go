package triage

import (
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/consequence"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report/page"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/stop"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

// collect decides whether the failure of a search is doubtful, and records it.
func (t *Triage) collect(v *loop.Violation, f *finding.Finding) error {
	about, draft := v.About, v.Draft
	t.Findings.joinKin(f)
	v.Judge(v, f)
	if f.Doubt == "" && t.mayBeKnown(f) {
		f.DoubtNovelty()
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
		return t.Workspace.Store(about, f, draft)
	})
	return err
}

// collectStated records the hazard of an upgrade. It saves no scenario, because a replay needs the old revision too.
func (t *Triage) collectStated(v *loop.Violation, f *finding.Finding) {
	if v.Judge != nil {
		v.Judge(v, f)
	}
	if _, change, _ := t.publish(v.About, f, v.About.Scenario, func() error { return nil }); change == finding.Repeated {
		return
	}
	runs := []page.Run{{Result: report.Result{Scenario: v.About.Scenario, Variant: v.About.Variant}}}
	if v.Run != nil {
		runs = t.Workspace.PageRuns(v.Run)
	}
	t.Findings.failedAsWritten(v.About, f, runs)
}

// Weigh lowers the rank of a failure in a generated scenario if its trigger is unlikely or its effect slight, and says why.
func (t *Triage) Weigh(f *finding.Finding, scenario string, neverReady bool) {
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
func (t *Triage) mayBeKnown(f *finding.Finding) bool {
	c := t.Findings
	if !stop.Hurried(t.Scope.Context()) || c.HasFinding(f.ID) || slices.ContainsFunc(c.Baseline, func(k finding.Known) bool { return k.ID == f.ID }) {
		return false
	}
	isCompared := t.Decide != nil && !t.FollowsReport
	return len(c.Groups)+len(c.Baseline) > 0 || isCompared
}
