package finding

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine/callstack"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/finding/narrate"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/util/shellword"
)

// Summarize returns the reports as every format shows them, with the findings ranked and numbered.
func Summarize(reports []*Report) *render.Summary {
	return render.Summarize(views(foldRepeats(reports)))
}

// SARIF writes the findings as SARIF 2.1.0, which code hosts show in a pull request. problems are the other reasons why the
// command has not passed.
func SARIF(w io.Writer, reports []*Report, problems []string) error {
	return render.WriteSARIF(w, views(reports), problems...)
}

// NoVerdictText renders one inconclusive run of the report for a terminal.
func (r *Report) NoVerdictText(n *NoVerdict) string { return r.noVerdictView(n).Text() }

// Baseline describes the baseline entries that the search did not find, one line each.
func (r *Report) Baseline() []string {
	s := render.SearchSummary{Gone: entries(r.Gone), Unconfirmed: entries(r.unconfirmed())}
	return s.BaselineNotes()
}

// Baseline returns what the baseline file says about the finding, if anything.
func (f *Finding) Baseline() []string {
	switch {
	case f.Known != nil:
		return []string{"known: " + render.BaselineEntry(*f.Known).Label()}
	case f.KnownUnder != "":
		return []string{fmt.Sprintf("the baseline lists %s only for the scenario %s: remove the entry's scenario to accept it everywhere", f.ID, f.KnownUnder)}
	}
	return nil
}

// Summary describes the finding in one line, without its trigger.
func (f *Finding) Summary() string { return cmp.Or(f.Account.Title, f.Cause.Summary()) }

// Title describes the finding and its trigger in one line.
func (f *Finding) Title() string { return render.TitleWithTrigger((&Report{}).View(f)) }

func views(reports []*Report) []render.SearchSummary {
	all := make([]render.SearchSummary, len(reports))
	for i, r := range reports {
		s := &all[i]
		*s = render.SearchSummary{
			Scenario: r.Scenario, Variant: r.Variant, Product: r.Product, File: cmp.Or(r.Sample, r.Path), Module: r.Module,
			Schedules: r.Schedules.Total(), Failed: r.Schedules.Red, Interrupted: r.Interrupted,
			Gone: entries(r.Gone), Unconfirmed: entries(r.unconfirmed()), Statistics: r.statistics(),
		}
		if len(r.Shards) == r.Of { // only when all shards are merged: a missing shard may have evaluated these checks
			s.NeverEvaluated, s.NeverTrue = r.Coverage.NeverJudged, r.Coverage.NeverReached
		}
		for i := range r.Findings {
			s.Findings = append(s.Findings, *r.View(&r.Findings[i]))
		}
		for i := range r.NoVerdict {
			s.Inconclusive = append(s.Inconclusive, *r.noVerdictView(&r.NoVerdict[i]))
		}
	}
	return all
}

func entries(known []Known) (all []render.BaselineEntry) {
	for _, k := range known {
		all = append(all, render.BaselineEntry(k))
	}
	return all
}

// View returns a finding of the report in the shape that every format shows.
func (r *Report) View(f *Finding) *render.Description {
	if f.Account.Source == nil {
		quoted := *f
		r.Quote(&quoted)
		f = &quoted
	}
	a, m := &f.Account, r.mark(f)
	view := &render.Description{
		Number: a.Number, ID: f.ID, Title: f.Summary(), Rank: f.Rank, Known: f.Known != nil, Doubt: f.Doubt, Remedy: f.Remedy,
		Trigger: f.trigger(), Effect: a.Effect, Cause: narrate.Cause(a, f.Cause, m), Source: a.Source, Notes: slices.Concat(f.Notes, f.Baseline()),
		Consequence: f.Graded(), Harm: a.Harm, Lasts: f.lasts(), Faults: len(f.Schedule),
		Elsewhere: r.portableReplay(f), Scenario: r.Scenario, Check: f.Cause.Check, Runs: f.Runs, Details: r.details(f),
	}
	view.Replay = cmp.Or(r.ReplayCommand(f), view.Elsewhere)
	if a.Indexed {
		view.Replay = render.ReplayByID(f.ID) + f.realFlags
	}
	if len(a.Effect) == 0 { // the report of an earlier release
		view.Effect = strings.Split(f.Message, "\n")
	}
	for _, way := range f.Also {
		view.Also = append(view.Also, way.text())
		for _, field := range way.Fields {
			if !slices.Contains(view.Affects, field) {
				view.Affects = append(view.Affects, field)
			}
		}
	}
	if m.File != "" {
		view.Locations = append(view.Locations, render.Location{File: r.sourceFile(m.File), Line: m.Line})
	}
	for _, at := range f.positions() {
		if l, _ := r.locate(at); !slices.Contains(view.Locations, l) {
			view.Locations = append(view.Locations, l)
		}
	}
	if f.Race != nil {
		f.completeRace(view)
		r.addCallers(f, view)
	}
	view.DropOutdatedSource()
	return view
}

// details returns what only --verbose shows of a finding.
func (r *Report) details(f *Finding) []string {
	lines := narrate.Paragraphs(f.Message)
	if f.Cause.Difference != nil || f.Cause.Key != "" {
		lines = append(lines, cause.Describe(f.Cause)+".")
	}
	for _, fault := range cause.DescribeFaults(f.Schedule) {
		lines = append(lines, "Fault: "+fault+".")
	}
	lines = append(lines, f.Why...)
	if f.File != "" {
		lines = append(lines, "Saved as "+f.File)
	}
	return lines
}

// text describes another way to a bug in one line.
func (w *Variant) text() string {
	var parts []string
	if len(w.Trigger) > 0 {
		parts = append(parts, "when "+strings.Join(w.Trigger, ", and "))
	}
	if len(w.Fields) > 0 {
		parts = append(parts, "affects "+strings.Join(w.Fields, ", "))
	}
	if w.Scenario != "" {
		parts = append(parts, "in the scenario "+w.Scenario)
	}
	return strings.Join(parts, "; ")
}

func (r *Report) noVerdictView(n *NoVerdict) *render.Description {
	return render.Inconclusive(r.Scenario, n.Status, n.Detail, n.Narrative())
}

// ReplayCommand returns the command that replays a finding, or "" if the finding was not saved.
func (r *Report) ReplayCommand(f *Finding) string {
	if f.Replay != "" || f.File == "" {
		return f.Replay
	}
	return fmt.Sprintf("vmreplay run %s --variant %s%s", shellword.Quote(f.File), r.Variant, r.Flags)
}

// Line returns the likeliest source line of a finding. file is empty if none is known.
func (r *Report) Line(f *Finding) (file string, line int) {
	if all := r.View(f).Locations; len(all) > 0 {
		return all[0].File, all[0].Line
	}
	return "", 0
}

// locate resolves a position of the form "file:line function" against the module's folder.
func (r *Report) locate(at string) (_ render.Location, function string) {
	frame := callstack.Parse(at)
	return render.Location{File: r.sourceFile(frame.File), Line: max(frame.Line, 1)}, frame.Function
}

// maxUnapplied is how many faults without effect the statistics list.
const maxUnapplied = 5

func (r *Report) statistics() (lines []string) {
	say := func(format string, args ...any) { lines = append(lines, fmt.Sprintf(format, args...)) }
	c, shards := r.Schedules, ""
	if len(r.Shards) < r.Of {
		shards = fmt.Sprintf(", shards %s of %d", joinInts(r.Shards), r.Of)
	}
	say("seed %d, budget %d, depth %d, bound %s%s", r.Seed, r.Budget, r.Depth, r.Bound, shards)
	say("schedules  %d without faults, %d predicted, %d with a repeated fault, %d with one fault, %d with two, %d by PCT, %d random",
		c.Written, c.Predicted, c.Together, c.Singles, c.Pairs, c.PCT, c.Random)
	say("skipped    %d of %d single faults as redundant: %d in a shared prefix, %d of unread events, %d on no-op writes, %d from the same state",
		r.Skipped.Total(), r.Skipped.Of, r.Skipped.Shared, r.Skipped.Unread, r.Skipped.NoOp, r.Skipped.SameState)
	say("pairs      %d pairs of faults: %d pruned as duplicates, %d as independent, %d as mutually exclusive; %d candidates",
		r.Pairs.All, r.Pairs.SameOrder, r.Pairs.Independent, r.Pairs.Exclusive, r.Pairs.Kept)
	say("PCT        each schedule finds a bug of depth %d with a probability of at least 1/(n k^%d) = %.3g, for n = %d threads and k = %d decision points",
		r.PCT.Depth, r.PCT.Depth-1, r.PCT.Probability, r.PCT.Threads, r.PCT.Decisions)
	say("coverage   faults at %d of %d decision points; reached %d kinds of decision point, %d enqueue rules, %d phases",
		r.Coverage.Perturbed, r.Coverage.Points, len(r.Coverage.Decisions), len(r.Coverage.Rules), len(r.Coverage.States))
	if r.Unapplied > 0 {
		say("unapplied  %d schedules had a fault at a point that the run never reached", r.Unapplied)
	}
	for _, line := range r.NeverApplied[:min(len(r.NeverApplied), maxUnapplied)] {
		say("  never applied: %s", line)
	}
	if more := len(r.NeverApplied) - maxUnapplied; more > 0 {
		say("  and %d more", more)
	}
	if r.Unplayed > 0 {
		say("incomplete %d schedules kept the scenario from running as it is written, and have no finding", r.Unplayed)
	}
	return lines
}

func joinInts(list []int) string {
	return strings.ReplaceAll(strings.Trim(fmt.Sprint(list), "[]"), " ", ", ")
}
