package triage

import (
	"cmp"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/explore"
	"github.com/vmreplay/vmreplay/sim/internal/faults"
	"github.com/vmreplay/vmreplay/sim/internal/finding/consequence"
	"github.com/vmreplay/vmreplay/sim/internal/finding/narrate"
	"github.com/vmreplay/vmreplay/sim/internal/finding/rootcause"
	"github.com/vmreplay/vmreplay/sim/internal/loop"
	"github.com/vmreplay/vmreplay/sim/internal/simrun"
	"github.com/vmreplay/vmreplay/sim/internal/subject/prepare"
	"github.com/vmreplay/vmreplay/sim/internal/subject/workspace"
	"github.com/vmreplay/vmreplay/sim/internal/triage/diagnosis"
	"github.com/vmreplay/vmreplay/sim/internal/triage/doubt"
	"github.com/vmreplay/vmreplay/sim/story/check"
	"github.com/vmreplay/vmreplay/sim/story/fault"
)

// A Violation is a check that fails in a scenario without any injected fault.
type Violation struct {
	// About is the report of the scenario.
	About *faults.Report
	// Run has the call stacks of its requests. Check is the one of its checks that fails.
	Run   *simrun.Result
	Check *check.Result
	// Unconfirmed reports that the search has ended before it could repeat Run, which then may lack call stacks.
	Unconfirmed bool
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
func (t *Triage) Report(v *Violation) (*faults.Finding, error) {
	f := t.faultFreeFinding(v)
	f.Story, f.Notes, f.Healing = v.Trigger, v.Notes, v.Healing
	f.Message = cmp.Or(v.Message, f.Message)
	if v.Why != "" {
		f.Why = append([]string{v.Why}, f.Why...)
	}
	if v.Class != nil {
		f.Cause = v.Class.Cause
		identify(f, v.Class.ID)
		addEvidence(f, v.Class)
	}
	if v.NoFormerID {
		f.FormerIDs = nil
	}
	if err := t.collect(v.About, f, grounds{v.Reference, v.NeedsLag}, writtenDraft{v}); err != nil {
		return nil, err
	}
	t.Findings.failedAsWritten(v.About, f, t.pageRuns(v.Run))
	return f, nil
}

// addEvidence adds what the histories know about a failure beyond its own run.
func addEvidence(f *faults.Finding, known *loop.Claim) {
	if known.Title != "" {
		f.Account.Title = strings.ToUpper(known.Title[:1]) + known.Title[1:]
	}
	if known.Conduct != "" {
		f.Account.Conduct = []string{known.Conduct}
	}
	if known.Mark.File != "" {
		f.Marked = known.Mark
	}
}

// faultFreeFinding diagnoses a violation, and identifies it by its mistake.
func (t *Triage) faultFreeFinding(v *Violation) *faults.Finding {
	r, c := v.Run, v.Check
	f := &faults.Finding{
		Cause: faults.FaultFreeCause(c), Runs: 1, Message: prepare.WithoutHarness(c.Message), Until: r.Story.Until.String(),
		Schedule: fault.Schedule{}, Story: []string{}, Why: []string{}, Code: faults.Code{},
	}
	d := t.Diagnose(v)
	f.Diagnosis, f.Marked, f.Rank, f.Account = &d, d.Mark, d.Rank, narrate.AsWritten(r, c, d.Mark)
	f.Consequence = consequence.Of(r, c.Name, d.Rank, v.Healing)
	identify(f, f.Cause.ID())
	if c.Name == check.TimelineHappens { // the user's action failed, not the operator's code
		return f
	}
	under := map[string]bool{}
	for _, p := range v.Processes {
		under[p] = true
	}
	f.Code = append(f.Code, rootcause.CodeOfViolation(r.Trace, r.Violations, c.Name, under)...)
	if len(f.Code) == 0 {
		f.Code = append(f.Code, faults.CodeAt(r.Trace, c.At, under)...)
	}
	f.Why = append(f.Why, f.Code.Tell()...)
	return f
}

// Diagnose finds the mistake behind a violation, without recording anything.
func (t *Triage) Diagnose(v *Violation) rootcause.Diagnosis {
	failure := rootcause.Failure{Run: v.Run, Check: v.Check, Passing: v.Passing, Typical: v.Typical, Source: rootcause.SourceIn(t.Subject.Module())}
	for _, injected := range v.Run.Story.Schedule {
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

func (d writtenDraft) Render(f *faults.Finding, _ string) ([]byte, error) {
	return workspace.Standalone(d.Run, d.About.SavedName(f))
}

// Verify has nothing to check, because the saved file is the scenario that has already failed twice.
func (writtenDraft) Verify(*faults.Finding) error { return nil }

func (d searchedDraft) Render(f *faults.Finding, path string) ([]byte, error) {
	return d.running.Render(f, d.start.Source, path)
}

func (d searchedDraft) Verify(f *faults.Finding) error { return d.running.Verify(f) }

// ReportSearched records a failure that a search for faults has shrunk and diagnosed. It has been through Identify.
// ref is as in Violation.
func (t *Triage) ReportSearched(about *faults.Report, f *faults.Finding, ref *doubt.Reference, running *faults.Search, start *explore.Start) error {
	return t.collect(about, f, grounds{reference: ref}, searchedDraft{running, start})
}
