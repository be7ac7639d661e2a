package gotest

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/explore"
	"github.com/vmreplay/vmreplay/sim/report"
)

// maxNotes is how many notes of one kind are printed without --verbose. Those on saved findings are all printed.
const maxNotes = 3

// say prints a line of vmreplay among the output of the tests.
func say(w io.Writer, line string) { fmt.Fprintln(w, "vmreplay:", render.OnOneLine(line)) }

// Text renders the findings and the summary for a terminal.
func (out *SearchOutcome) Text() string {
	var b strings.Builder
	s, layout := out.Summary, out.judging.Layout
	var sections []render.Section
	for i := range s.Findings {
		if f := &s.Findings[i]; f.Known && !layout.Verbose {
			sections = append(sections, render.Section{Label: "known", Text: fmt.Sprintf("%s, %s: %s", f.ID, f.Class, f.Title)})
		} else {
			b.WriteString("\n" + f.Render(layout))
		}
	}
	for _, r := range out.Reports {
		for _, line := range r.Baseline() {
			sections = append(sections, render.Section{Label: "baseline", Text: line})
		}
	}
	sections = append(sections, s.Sections...)
	for _, line := range s.Next {
		sections = append(sections, render.Section{Label: "next", Text: line})
	}
	b.WriteString("\n")
	for _, section := range sections {
		section.Text = strings.Join(strings.Fields(section.Text), " ")
		b.WriteString(report.Fit(section.String(), layout.Width))
	}
	return b.String()
}

// sections describes all that is not a finding, and ends with the headline.
func (out *SearchOutcome) sections() (all []render.Section) {
	for _, kind := range noteKinds {
		texts := out.notes(kind)
		if more := len(texts) - maxNotes; more > 1 && kind != noteSaved && kind != noteUntested && !out.judging.Layout.Verbose {
			texts = append(texts[:maxNotes], fmt.Sprintf("%d more, which --verbose prints", more))
		}
		for _, text := range texts {
			all = append(all, render.Section{Label: kind, Text: text})
		}
	}
	for _, text := range out.describeKubernetes() {
		all = append(all, render.Section{Label: "server", Text: text})
	}
	for _, r := range out.Reports {
		if r.Suite.Command != "" {
			all = append(all, render.Section{Label: "searched", Text: r.Path + ": " + extent(r)})
		}
	}
	return append(all, render.Section{Label: "done", Text: out.headline()})
}

// notes returns the texts of one kind. Those that decide the exit code come first.
func (out *SearchOutcome) notes(kind string) []string {
	texts := map[bool][]string{}
	for _, r := range out.Reports {
		for _, n := range r.Suite.Notes {
			if len(out.Reports) > 1 && kind != noteNotRun && kind != noteUntested {
				n.Text = r.Path + ": " + n.Text
			}
			if decides := n.ExitCode != exitPassed; n.Kind == kind {
				texts[decides] = append(texts[decides], n.Text)
			}
		}
	}
	return append(texts[true], texts[false]...)
}

// extent says how much of a suite was searched.
func extent(r *finding.Report) string {
	s, rounds := r.Suite, r.Schedules.Total()
	skipped := ""
	if s.Unvaried > 0 {
		skipped = "; skipped " + render.Plural(s.Unvaried, "test") + " with nothing to vary"
	}
	if rounds == 0 {
		return "no test" + skipped
	}
	text := render.Plural(s.Tests, "test") + " in " + render.Plural(rounds, "round")
	if len(r.Shards) < r.Of {
		text += fmt.Sprintf(" of shard %d/%d", r.Shards[0], r.Of)
	}
	if s.Stuck > 0 {
		text += fmt.Sprintf(", of which %d got stuck", s.Stuck)
	}
	if trials := describeTrials(s); trials != "" {
		text += "; tried " + trials
	}
	return text + skipped
}

// describeTrials says how many of the systematic schedules have run, or returns "" if there are none.
func describeTrials(s *finding.SuiteDetails) string {
	var parts []string
	if s.Trials > 0 {
		parts = append(parts, fmt.Sprintf("%d of the %d schedules that cover each place once", s.Tried, s.Trials))
	}
	if s.StallTrials > 0 {
		parts = append(parts, fmt.Sprintf("%d of %s", s.StallsTried, render.Plural(s.StallTrials, "stall")))
	}
	return strings.Join(parts, ", and ")
}

// whyUnvaried explains races.SuiteReport.Unvaried.
const whyUnvaried = "no request, no second goroutine and no random choice"

// hasNothingToVary reports whether the search has skipped all its tests for that reason.
func (out *SearchOutcome) hasNothingToVary() bool {
	unvaried := 0
	for _, r := range out.Reports {
		if r.Suite.Tests+r.Suite.Trials+r.Suite.StallTrials > 0 {
			return false
		}
		unvaried += r.Suite.Unvaried
	}
	return unvaried > 0
}

func (out *SearchOutcome) hasSearched() bool {
	return slices.ContainsFunc(out.Reports, func(r *finding.Report) bool { return r.Suite.Command != "" })
}

// nothing is the headline if there is no finding.
func (out *SearchOutcome) nothing() string {
	switch {
	case out.hasNote(exitFailed) && out.notes(noteBroken) != nil:
		return "no race was found, but a test fails without any fault"
	case out.hasNote(exitNoVerdict):
		return "no verdict"
	case out.hasNothingToVary():
		return "nothing to vary: the tests pass, and have " + whyUnvaried
	case out.hasSearched():
		return render.NothingFound
	}
	return "no replayed finding fails"
}

func (out *SearchOutcome) headline() string {
	text := out.nothing()
	fresh, known, doubtful := out.Summary.Counts()
	switch {
	case len(out.Summary.Findings) == 0:
	case out.hasSearched():
		text = fmt.Sprintf("%s, %d known", render.Plural(fresh, "new finding"), known)
	default:
		text = fmt.Sprintf("%s failed again, %d known", render.Plural(fresh+known, "finding"), known)
	}
	if doubtful > 0 {
		text += fmt.Sprintf(", %d doubtful", doubtful)
	}
	if unsettled := out.notes(noteUnsettled); unsettled != nil && out.Record().Passed() { // any may be a bug
		text += "; the search ended before it had analysed " + render.Plural(len(unsettled), "failure")
	}
	if len(out.Summary.Findings) == 0 && out.notes(noteAdvice) != nil {
		text += "; see the advice above"
	}
	if untested := out.notes(noteUntested); untested != nil {
		text += "; " + render.Plural(len(untested), "saved finding") + " could not be replayed, which fails --strict"
	}
	if out.Summary.Stopped != "" {
		text += "; the search was stopped early"
	}
	if fresh > 0 && !explore.Fails(out.Reports, out.judging.FailOn) {
		text += "; --fail-on controller lets other races pass"
	}
	if left := out.notes(noteNotRun); left != nil {
		text += "; not run: " + strings.Join(left, ", ")
	}
	return text
}

// hasUntriedSchedules reports whether a whole search, as opposed to a shard, has not covered each place once.
func hasUntriedSchedules(r *finding.Report) bool {
	return len(r.Shards) >= r.Of && r.Suite.Tried < r.Suite.Trials
}

// next says what the user can do about the first finding, or to find one.
func (out *SearchOutcome) next() []string {
	all := out.Summary.Findings
	if len(all) == 0 && out.nothing() == render.NothingFound && slices.ContainsFunc(out.Reports, hasUntriedSchedules) {
		return []string{"some requests and events have not had each fault yet: raise --for or --budget, or select fewer tests"}
	}
	if len(all) == 0 || !all[0].Fails() || out.judging.AcceptsAll || all[0].Replay != replayCommand(all[0].ID) {
		return nil
	}
	first := all[0]
	show := fmt.Sprintf("vmreplay show %s prints the steps of finding %d", first.ID, first.Number)
	if out.judging.Save || slices.ContainsFunc(out.Reports, func(r *finding.Report) bool {
		return slices.ContainsFunc(r.Findings, func(f finding.Finding) bool { return f.ID == first.ID && f.File != "" })
	}) {
		return []string{show, `to accept it for now, add "accepted: REASON" to its file`}
	}
	return []string{show, first.Replay + " --save keeps it as a regression test"}
}
