package findings

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine/callstack"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/consequence"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report/files"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report/page"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/explore"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/racefile"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
)

// Judging says how a command treats findings.
type Judging struct {
	Runner suite.CaseRunner
	Jobs   int
	// Save writes the findings into the testdata of their packages.
	Save     bool
	Baseline []finding.Known
	// FailOn is zero or finding.ControllerBugLevel. With AcceptsAll no finding fails, because the baseline is being updated.
	FailOn     consequence.Level
	AcceptsAll bool
	// Strict fails the command if a saved finding cannot be replayed, or if no test of a plain run is simulated.
	Strict bool
	Layout render.Layout
	// Files are the values of --report.
	Files files.Set
}

// A SearchOutcome is the result of a search or a replay, for every format.
type SearchOutcome struct {
	explore.SessionResult
	Judging *Judging
	// Verdict follows from the reports alone, so the merged reports of shards give that of one whole search.
	Verdict *verdict.Record
}

// Merge returns the outcome of the merged reports of shards. In a checkout, it puts their findings into the cache.
func Merge(ctx context.Context, j Judging, reports []*finding.Report) (*SearchOutcome, error) {
	var all []*SuiteCollector
	for _, r := range reports {
		if r.Suite == nil || slices.ContainsFunc(r.Findings, func(f finding.Finding) bool { return f.Race == nil }) {
			return nil, fmt.Errorf("expected only reports of vmreplay test, found one of %s: merge the two searches separately", r.Path)
		}
		for i := range r.Findings {
			f := &r.Findings[i]
			if f.File == "" && racefile.RememberText(r.Path, f.Race.YAML) != nil {
				f.Replay = r.Suite.Command + "; " + ReplayCommand(f.ID)
			}
		}
		all = append(all, &SuiteCollector{report: r})
	}
	return Conclude(ctx, &j, all), nil
}

// Conclude applies the baseline, and completes the outcome while the suites can still be run.
func Conclude(ctx context.Context, j *Judging, all []*SuiteCollector) *SearchOutcome {
	out := &SearchOutcome{SessionResult: explore.SessionResult{BaselineScope: finding.PerScenario}, Judging: j}
	for _, l := range all {
		for _, missing := range l.planned.Objections() {
			l.note(NoteNoVerdict, missing.Result, "%s", missing.Explain())
		}
		settle(l.report, j.Baseline)
		out.Reports = append(out.Reports, l.report)
		out.Unsaved = errors.Join(out.Unsaved, l.unsaved)
	}
	out.Summary = finding.Summarize(out.Reports)
	out.Verdict = judgeReports(out.Reports, j)
	if len(j.Files) > 0 {
		out.Runs = out.runs(ctx)
	}
	return out
}

// settle makes a report independent of the order of its shards, and compares it with the baseline.
func settle(r *finding.Report, known []finding.Known) {
	slices.SortFunc(r.Findings, func(a, b finding.Finding) int {
		return cmp.Or(cmp.Compare(b.Graded(), a.Graded()), cmp.Compare(a.Race.BadLuck, b.Race.BadLuck), cmp.Compare(a.ID, b.ID))
	})
	for i := range r.Findings {
		f := &r.Findings[i]
		if f.First > 0 && r.IsRepeatable() {
			f.Account.Search = r.Suite.Command
		}
		r.Suite.Notes = slices.DeleteFunc(r.Suite.Notes, func(n finding.Note) bool {
			isExplained := n.FailsAt == f.Race.FailsAt || slices.Contains(f.Race.AlsoFailsAt, n.FailsAt)
			return n.Kind == NoteUnsettled && n.FailsAt != "" && isExplained
		})
	}
	r.Suite.Notes = withOneKnownNoteEach(withoutDisputedExcuses(r.Suite.Notes))
	if known != nil {
		r.Gone, r.Missed = nil, nil
		r.Compare(known)
	}
	if !isComplete(r) {
		r.Gone, r.Missed = nil, nil
	}
}

// withoutDisputedExcuses removes one shard's excuse for a line whose failure another shard has left unsettled.
func withoutDisputedExcuses(notes []finding.Note) []finding.Note {
	isUnsettled := map[string]bool{}
	for _, n := range notes {
		if n.Kind == NoteUnsettled && n.FailsAt != "" {
			isUnsettled[n.FailsAt] = true
		}
	}
	return slices.DeleteFunc(notes, func(n finding.Note) bool { return n.Kind == NoteExcused && isUnsettled[n.FailsAt] })
}

// isComplete reports whether a search has looked everywhere, so that it may call a baseline entry gone.
func isComplete(r *finding.Report) bool {
	// A released shard may have let an unsettled failure pass, and the plan of a change has only some of the faults.
	showsGap := func(n finding.Note) bool { return IsObjection(n) || n.Kind == NoteUnsettled || n.Kind == NoteBase }
	isInDoubt := func(f finding.Finding) bool { return f.Doubt != "" }
	reliesOnMemory := !r.IsRepeatable() && triedTrials(r.Suite) < PlannedTrials(r.Suite) // older code may have had the other trials
	return !reliesOnMemory && r.Variant == allTests && r.Suite.Tests > 0 && r.Suite.Stuck == 0 &&
		!slices.ContainsFunc(r.Suite.Notes, showsGap) && !slices.ContainsFunc(r.Findings, isInDoubt)
}

// judgeReports returns the verdict on some reports: each suite, each note that objects, and each finding is an item.
func judgeReports(reports []*finding.Report, j *Judging) *verdict.Record {
	record := verdict.NewRecord()
	for i, r := range reports {
		record.Set(verdict.Item{Kind: verdict.Search, Group: r.Path, Setup: strconv.Itoa(i)}, verdict.Passed, "")
		for k, n := range r.Suite.Notes {
			if IsObjection(n) {
				item := verdict.Item{Kind: verdict.Requirement, Group: r.Path, Name: n.Kind, Setup: fmt.Sprint(i, k)}
				record.Set(item, verdict.ResultOfCode(n.ExitCode), n.Text)
			}
		}
	}
	if !j.AcceptsAll {
		explore.RecordFindings(record, reports, j.FailOn)
		recordUndecided(record, reports, j)
	}
	return record
}

// IsObjection reports whether a note keeps the command from passing.
func IsObjection(n finding.Note) bool { return verdict.ResultOfCode(n.ExitCode) != verdict.Passed }

// runs returns what the report files list: each suite, each finding, and each note that decides the exit code.
func (out *SearchOutcome) runs(ctx context.Context) (all []page.Run) {
	gate := explore.Session{FailOn: out.Judging.FailOn}
	for _, r := range out.Reports {
		whole := report.Result{Scenario: r.Scenario, Path: r.Path, Controller: "suite", Variant: r.Variant, Verdict: report.Pass, Expected: report.Pass}
		whole.IsOfSearchedSuite = true
		for i := range r.Findings {
			f := &r.Findings[i]
			runs := out.runsOf(ctx, f)
			run := runs[0]
			run.Scenario, run.Path, run.Controller, run.Variant, run.Schedule = whole.Scenario, whole.Path, whole.Controller, whole.Variant, f.Narrative
			run.IsOfSearchedSuite = true
			gate.Describe(&run.Result, r, f)
			if out.Judging.isUndecided(f) {
				run.Expected = report.Pass
				run.Unexpected = "no verdict: " + explainUndecided(f.ID)
			}
			view := r.View(f)
			run.Detail = strings.Join(slices.Concat([]string{view.Check}, f.Account.Effect, f.Account.Conduct), "\n")
			run.Replay = view.Elsewhere
			all = append(all, run)
			for _, reference := range runs[1:] {
				reference.Scenario, reference.Path, reference.Controller, reference.Expected, reference.Unexpected = run.Scenario, run.Path, run.Controller, reference.Verdict, ""
				all = append(all, reference)
			}
		}
		for i, n := range r.Suite.Notes {
			if !IsObjection(n) {
				continue
			}
			failed := whole
			failed.Scenario, failed.Verdict, failed.Unexpected = fmt.Sprintf("%s, %s %d", r.Scenario, n.Kind, i+1), report.Fail, n.Text
			if place := callstack.Parse(n.FailsAt); n.FailsAt != "" {
				failed.CodeFile, failed.CodeLine = suite.Module{Dir: r.Module}.Absolute(place.File), place.Line
			}
			all = append(all, page.Run{Result: failed})
		}
		whole.Baseline = r.Baseline()
		if !slices.ContainsFunc(r.Suite.Notes, IsObjection) {
			all = append(all, page.Run{Result: whole})
		}
	}
	return explore.NewFirst(all)
}

// runsOf returns the failing run of a finding. If a report file needs timelines and the suite is at hand, that run has one,
// and the run without faults follows.
func (out *SearchOutcome) runsOf(ctx context.Context, f *finding.Finding) []page.Run {
	failing, isAtHand := f.Attachment().(failingRun)
	if !isAtHand || !out.Judging.Files.NeedsRecords() {
		return make([]page.Run, 1)
	}
	runs, err := racefile.Runs(ctx, out.Judging.Runner, failing.suite, failing.race)
	if err != nil { // the finding is still reported
		return []page.Run{{Result: report.Result{Remark: "there is no timeline: " + err.Error()}}}
	}
	return runs
}
