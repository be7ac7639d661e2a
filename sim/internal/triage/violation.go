package triage

import (
	"cmp"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/explore"
	"github.com/vmreplay/vmreplay/sim/internal/faults"
	"github.com/vmreplay/vmreplay/sim/internal/finding/rootcause"
	"github.com/vmreplay/vmreplay/sim/internal/findings"
	"github.com/vmreplay/vmreplay/sim/internal/loop"
	"github.com/vmreplay/vmreplay/sim/internal/simrun"
	"github.com/vmreplay/vmreplay/sim/internal/subject/prepare"
	"github.com/vmreplay/vmreplay/sim/internal/subject/workspace"
	"github.com/vmreplay/vmreplay/sim/internal/triage/diagnosis"
	"github.com/vmreplay/vmreplay/sim/internal/triage/doubt"
	"github.com/vmreplay/vmreplay/sim/internal/world/stop"
	"github.com/vmreplay/vmreplay/sim/story/check"
)

// A Violation is a check that fails in a scenario without any injected fault.
type Violation struct {
	// About is the report of the scenario.
	About *findings.Report
	// Run has the call stacks of its requests. Check is the one of its checks that fails.
	Run   *simrun.Result
	Check *check.Result
	// Unconfirmed reports that the search has ended before it could repeat Run, which then may lack call stacks.
	Unconfirmed bool
	// Unshrunk reports that the search has ended before it had removed the needless actions from the scenario.
	Unshrunk bool
	// Processes are the programs whose code may be at fault.
	Processes []string

	// Passing is a similar run that passes the check, and Typical the creation of the sample. The diagnosis looks for
	// the place where Run parts from them. Each may be nil.
	Passing *simrun.Result
	Typical *engine.Trace
	// Reference is the assessment of the sample's creation. Without it, hardly any failure is doubtful.
	Reference *doubt.Reference
	diagnosis.Study
	// Class, if set, is how the generated histories classify the failure. Its ID applies unless the diagnosis finds
	// the mistake in the code.
	Class *loop.Claim
	// NoFormerID reports that no release has identified such a failure by its check, so no baseline has that ID.
	NoFormerID bool

	// Trigger says what the user or the cluster did, one step per line.
	Trigger []string
	// Message, if set, replaces the message of the check.
	Message string
	// Why, if set, is a sentence that opens the explanation.
	Why   string
	Notes []string
}

// Report records a violation, and returns the failure as it was identified.
func (t *Triage) Report(v *Violation) (*findings.Finding, error) {
	f := t.findingOf(v)
	if v.NoFormerID {
		f.FormerIDs = nil
	}
	if err := t.collect(v.About, f, grounds{v.Reference, v.NeedsTiming, v.Class}, writtenDraft{v}); err != nil {
		return nil, err
	}
	t.Findings.failedAsWritten(v.About, f, t.pageRuns(v.Run))
	return f, nil
}

// findingOf diagnoses a violation, and returns its finding.
func (t *Triage) findingOf(v *Violation) *findings.Finding {
	e := &findings.Evidence{
		Run: v.Run, Check: v.Check, Diagnosis: new(t.Diagnose(v)), Healing: v.Healing, Processes: v.Processes, Claim: v.Class,
		Trigger: v.Trigger, Message: cmp.Or(v.Message, prepare.WithoutHarness(v.Check.Message)), Why: v.Why, Notes: v.Notes,
	}
	switch {
	case v.Unconfirmed:
		e.Omitted = findings.Confirmation
	case v.Unshrunk:
		e.Omitted = findings.Shrinking
	}
	return findings.New(e)
}

// Diagnose finds the mistake behind a violation, without recording anything.
func (t *Triage) Diagnose(v *Violation) rootcause.Diagnosis {
	failure := rootcause.Failure{Run: v.Run, Check: v.Check, Passing: v.Passing, Typical: v.Typical, Source: rootcause.SourceIn(t.Subject.Module())}
	for _, injected := range simrun.ExactSchedule(v.Run) {
		failure.Faults = append(failure.Faults, injected.Fault)
	}
	return rootcause.Diagnose(failure)
}

// A writtenDraft is the scenario of a violation, which fails as it is written.
type writtenDraft struct{ *Violation }

// A searchedDraft is a scenario with the schedule that a search for faults has found.
type searchedDraft struct {
	running *faults.Search
	start   *explore.Start
}

// Primary returns the failed checks without those that merely follow from another, one per name.
func Primary(failed []check.Result) []check.Result {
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

func (d writtenDraft) Render(f *findings.Finding, _ string) ([]byte, error) {
	return workspace.Standalone(d.Run, d.About.SavedName(f))
}

// Verify has nothing to check, because the saved file is the scenario that has already failed.
func (writtenDraft) Verify(*findings.Finding) error { return nil }

func (d searchedDraft) Render(f *findings.Finding, path string) ([]byte, error) {
	return d.running.Render(f, d.start.Source, path)
}

func (d searchedDraft) Verify(f *findings.Finding) error { return d.running.Verify(f) }

// ReportSearched records a failure that a search for faults has found, and that is named after its mistake. ref is as in
// Violation.
func (t *Triage) ReportSearched(about *findings.Report, f *findings.Finding, ref *doubt.Reference, running *faults.Search, start *explore.Start) error {
	g := grounds{reference: ref}
	if ref != nil && f.Diagnosis != nil && !t.Findings.needsNoControl(f) && !stop.Hurried(t.Scope.Context()) {
		g.needsTiming = diagnosis.NeedsTiming(faults.Rerun(f), loop.Case{Schedule: f.Schedule}, f.Diagnosis.Run.Story, f.Cause.Check)
	}
	return t.collect(about, f, g, searchedDraft{running, start})
}
