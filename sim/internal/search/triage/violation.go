package triage

import (
	"cmp"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

// Report is the one way into triage. A task reaches it through loop.T.Report. The violation must have About, and a
// violation from a search must have Draft and Judge too.
func (t *Triage) Report(v *loop.Violation) loop.Disposition {
	f := v.Finding
	if f == nil {
		f = finding.New(t.evidenceOf(v))
	}
	if v.NoFormerID {
		f.FormerIDs = nil
	}
	var err error
	switch {
	case v.Stated != nil:
		t.collectStated(v, f)
	case v.Origin != loop.FromSearch:
		err = t.collectOwn(v, f)
	default:
		if err = t.collect(v, f); v.Finding == nil { // a search for faults replays its findings when it ends
			t.Findings.failedAsWritten(v.About, f, t.Workspace.PageRuns(v.Run))
		}
	}
	verdict := loop.Disposition{ID: f.ID, Known: f.Known != nil, Doubtful: f.Doubt != "", Unsaved: err}
	if g := t.Findings.WithID(f.ID); g != nil {
		verdict.Affects = g.AddFields
	}
	return verdict
}

// evidenceOf diagnoses a violation, unless the violation is stated.
func (t *Triage) evidenceOf(v *loop.Violation) *finding.Evidence {
	e := &finding.Evidence{
		Run: v.Run, Claim: v.Claim, Stated: v.Stated, Replay: v.Replay, Healing: v.Healing, Omitted: v.Omitted, Processes: v.Processes,
		Trigger: v.Trigger, Message: v.Message, Why: v.Why, Notes: v.Notes,
	}
	if v.Stated != nil {
		return e
	}
	e.Check = &check.Result{Name: v.Check, Message: v.Message} // no check fails if a scenario passes against its verdicts
	if i := slices.IndexFunc(v.Run.Checks, func(c check.Result) bool { return !c.OK && c.Name == v.Check }); i >= 0 {
		e.Check = &v.Run.Checks[i]
	}
	failure := cause.TracedFailure{Run: v.Run, Check: e.Check, Passing: v.Passing, Typical: v.Typical, Source: cause.SourceIn(t.Workspace.Module())}
	for _, injected := range v.Run.ExactSchedule() {
		failure.Faults = append(failure.Faults, injected.Fault)
	}
	e.Diagnosis, e.Message = new(cause.Diagnose(failure)), cmp.Or(v.Message, WithoutHarness(e.Check.Message))
	return e
}

// Primary returns the failed checks of a run, one per name. It leaves out the expected ones, and those that merely follow
// from another.
func Primary(r *run.Result, expected ...string) []check.Result {
	failed := slices.DeleteFunc(slices.Clone(r.Checks), func(c check.Result) bool { return c.OK || slices.Contains(expected, c.Name) })
	for _, fatal := range []string{check.HotLoop, check.NoPanic, check.NoForbidden} { // these keep other checks from passing
		if i := slices.IndexFunc(failed, func(c check.Result) bool { return c.Name == fatal }); i >= 0 {
			return failed[i : i+1]
		}
	}
	slices.SortStableFunc(failed, func(a, b check.Result) int { return strings.Compare(a.Name, b.Name) })
	failed = slices.CompactFunc(failed, func(a, b check.Result) bool { return a.Name == b.Name })
	if len(failed) > 1 {
		return slices.DeleteFunc(failed, func(c check.Result) bool { return c.Name == check.TimelineHappens })
	}
	return failed
}
