package explore

import (
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding/consequence"
	"github.com/vmreplay/vmreplay/sim/internal/finding/overview"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report/page"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
)

// The page shows this many lines before and after the marked line of a finding.
const (
	linesBefore = 8
	linesAfter  = 5
)

// Overview returns what the HTML page shows of the result.
func (r *SessionResult) Overview() *overview.PageSearch {
	s := r.Summary
	o := &overview.PageSearch{Scenarios: s.Scenarios, Schedules: s.Schedules, Stopped: s.Stopped, Next: s.Next}
	if s.Nothing != render.NothingFound {
		o.Nothing = s.Nothing
	}
	for _, f := range s.Findings {
		o.Findings = append(o.Findings, r.overviewFinding(f))
	}
	for i := range s.Searches {
		for _, f := range s.Searches[i].Inconclusive {
			o.Findings = append(o.Findings, r.overviewFinding(f))
		}
		o.Baseline = append(o.Baseline, s.Searches[i].BaselineNotes()...)
	}
	for _, report := range r.Reports {
		if c := report.Exercised; c != nil {
			o.Coverage, o.NotExercised = overviewCoverage(c), notExercised(c)
		}
	}
	for _, section := range s.Sections {
		text := strings.Join(append([]string{section.Text}, section.Details...), "\n  ")
		switch section.Label {
		case render.LabelCoverage, render.LabelBlocked: // the page has the values behind these
		case render.LabelNotRun, render.LabelNotTried, render.LabelUnhealthy:
			o.NotExercised = append(o.NotExercised, text)
		case render.LabelGuessed:
			o.Guesses = append(o.Guesses, section.Details...)
		default:
			o.Remarks = append(o.Remarks, section.Label+": "+text)
		}
	}
	return o
}

func (r *SessionResult) overviewFinding(f render.Description) overview.PageFinding {
	cause, evidence := render.SplitEvidence(&f)
	out := overview.PageFinding{
		Number: f.Number, ID: f.ID, Title: render.TitleOf(&f),
		Rank: render.RankOf(&f), Severe: f.Consequence >= consequence.Drift, Minor: f.Consequence == consequence.Minor,
		Doubt: f.Doubt, Remedy: f.Remedy, Known: f.Known, Inconclusive: f.Inconclusive, Check: f.Check,
		Trigger: f.Trigger, Effect: f.EffectLines(), Cause: cause, ClassEvidence: evidence, Notes: f.Notes, Replay: f.Replay, Also: f.Also, Details: f.Details,
	}
	if f.IsAdvice {
		out.IsAdvice = true
		out.Rank = "advice"
	}
	if f.Source != nil {
		out.Source = widen(f.Source)
	}
	debuggable := func(run page.Run) bool { return run.Cause == f.ID && run.Evidence != nil && run.Evidence.FromSource }
	isKnownByID := strings.HasPrefix(f.Replay, render.ReplayByID(f.ID)) || f.Replay == render.ReplayInSuite(f.ID)
	if isKnownByID && slices.ContainsFunc(r.Runs, debuggable) {
		out.Debug = "vmreplay debug " + f.ID
	}
	f.Number = 0 // it means nothing in an issue
	out.Markdown = f.Markdown() + render.MarkdownSteps(r.scriptOf(&f))
	return out
}

// scriptOf returns the script that shows a finding with kubectl, or "".
func (r *SessionResult) scriptOf(f *render.Description) string {
	for _, run := range r.Runs {
		if f.ID == "" || run.Cause != f.ID || run.Evidence == nil {
			continue
		}
		for _, failure := range run.Evidence.Failures {
			if failure.Check == f.Check {
				return failure.Script
			}
		}
	}
	return ""
}

// widen adds the lines around an excerpt, within the same declaration. It returns no lines if the file does
// not hold the code that ran.
func widen(e *render.Excerpt) *overview.PageExcerpt {
	out := &overview.PageExcerpt{File: e.File, Function: e.Function, Marked: e.Line}
	text, err := os.ReadFile(e.File)
	lines := strings.Split(strings.ReplaceAll(string(text), "\r\n", "\n"), "\n")
	if err != nil || len(e.Lines) == 0 || e.Changed() || e.Line > len(lines) {
		return out
	}
	first, last := e.Line, e.Line
	for first > max(e.Line-linesBefore, 1) && !strings.HasPrefix(lines[first-1], "func ") {
		first--
	}
	for last < min(e.Line+linesAfter, len(lines)) && !strings.HasPrefix(lines[last-1], "}") {
		last++
	}
	out.First, out.Lines = first, lines[first-1:last]
	return out
}

func overviewCoverage(c *coverage.Measurement) *overview.PageCoverage {
	share := func(c coverage.Count) overview.Share {
		return overview.Share{Reached: c.Covered, Statements: c.Statements}
	}
	out := &overview.PageCoverage{Share: share(c.Count), Inputs: coverage.InputLines(c.Inputs)}
	for _, controller := range c.Controllers {
		out.Controllers = append(out.Controllers, overview.PageController{Name: controller.Name, Share: share(controller.Count)})
	}
	for _, k := range c.Kinds {
		out.Kinds = append(out.Kinds, overview.PageKind{Name: k.Name, State: k.Readiness.String(), Exercised: k.State.Exercised(), Fields: k.Fields, FieldsTried: k.FieldsTried})
	}
	for _, b := range c.Blockers {
		out.Blockers = append(out.Blockers, overview.PageBlocker{File: b.File, Line: b.Line, Statements: b.Statements, Source: b.Source, Outcome: b.Outcome.Text(), Needs: b.NeedsText()})
	}
	for _, f := range c.Files {
		file := overview.PageFile{Name: f.Path, Text: string(f.Text)}
		for _, b := range slices.DeleteFunc(slices.Clone(f.Blocks), func(b coverage.CoveredBlock) bool { return !b.Reachable }) {
			file.Blocks = append(file.Blocks, overview.PageBlock{
				StartLine: b.StartLine, StartColumn: b.StartColumn, EndLine: b.EndLine, EndColumn: b.EndColumn, Statements: b.Statements, Reached: b.Covered,
			})
		}
		if f.Statements > 0 {
			out.Files = append(out.Files, file)
		}
	}
	return out
}

// notExercised describes the kinds, fields and controllers that the runs say nothing about.
func notExercised(c *coverage.Measurement) (lines []string) {
	for _, k := range c.Kinds {
		if !k.State.Exercised() {
			lines = append(lines, k.Name+": "+k.Readiness.String())
		} else if k.FieldsTried < k.Fields {
			lines = append(lines, fmt.Sprintf("%s: no history changed %d of its %s", k.Name, k.Fields-k.FieldsTried, render.Plural(k.Fields, "field")))
		}
	}
	for _, controller := range c.Controllers {
		if controller.Covered == 0 {
			lines = append(lines, fmt.Sprintf("%s: the controller never ran (%s)", controller.Name, controller.Position))
		}
	}
	return lines
}
