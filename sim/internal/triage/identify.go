package triage

import (
	"cmp"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/finding/healing"
	"github.com/vmreplay/vmreplay/sim/internal/finding/rootcause"
	"github.com/vmreplay/vmreplay/sim/internal/operator/diagnose"
	"github.com/vmreplay/vmreplay/sim/internal/subject/workspace"
	"github.com/vmreplay/vmreplay/sim/internal/world/stop"
	"github.com/vmreplay/vmreplay/sim/search"
)

// Identify gives a failure of a search for faults the ID of its mistake.
func Identify(f *search.Finding) { identify(f, f.ID) }

func rename(f *search.Finding, id string) {
	if id != f.ID {
		f.ID, f.FormerIDs = id, append(f.FormerIDs, f.ID)
	}
}

// collect ranks a failure, decides whether the failure is doubtful, and records it. All failures that wait for the same
// absent component become one doubtful finding, with an ID of its own, so that they cannot hide a certain failure.
func (t *Triage) collect(about *search.Report, f *search.Finding, draft workspace.Draft) error {
	if t.Selector != nil && !t.Selector.Selects(f) {
		return nil
	}
	if d := f.Diagnosis; d != nil {
		f.Rank = d.RankWith(f.Healing)
		if healing.Applies(d.Run.Story, f.Cause.Check) {
			f.Doubt = cmp.Or(t.Subject.AbsentComponent(d.Run), t.delayingSystem(f))
		}
	}
	if f.Doubt != "" {
		rename(f, rootcause.Mistake{Class: "absent-component", Where: f.Doubt}.ID())
	}
	if t.mayBeKnown(f) {
		t.Findings.LeaveUnfinished(about.Scenario, f.Cause.Check)
		return nil
	}
	return t.record(about, f, draft)
}

// delayingSystem names a system that does not answer the operator's reconciles, if a failure heals by itself.
// The errors from that system have then probably lengthened the back-off. It returns "" otherwise.
func (t *Triage) delayingSystem(f *search.Finding) string {
	for _, a := range f.Diagnosis.Run.Advice {
		if f.Healing.Way == healing.ByItself && diagnose.Called(diagnose.Processes(t.Subject.Operator), f.Diagnosis.Run.Trace, a) {
			return a.Subject
		}
	}
	return ""
}

// mayBeKnown reports whether a failure may be a finding that is known under another ID, because the search was stopped
// before it had shrunk and diagnosed the failure. Reporting it as new could fail a gate for a bug that the baseline
// accepts, or that the base of a comparison has too.
func (t *Triage) mayBeKnown(f *search.Finding) bool {
	c := t.Findings
	if !stop.Hurried(t.Scope.Context()) || c.HasFinding(f.ID) || slices.ContainsFunc(c.Baseline, func(k search.Known) bool { return k.ID == f.ID }) {
		return false
	}
	return len(c.groups)+len(c.Baseline) > 0 || t.Withholder != nil
}

// identify gives a failure the ID of its mistake. former is the failure's ID in earlier releases, which stays if the
// diagnosis shows no mistake.
func identify(f *search.Finding, former string) {
	f.ID, f.FormerIDs = former, nil
	if f.Diagnosis != nil && f.Diagnosis.Mistake != (rootcause.Mistake{}) {
		rename(f, f.Diagnosis.Mistake.ID())
	}
}
