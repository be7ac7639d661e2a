package summary

import (
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/explore"
	"github.com/vmreplay/vmreplay/sim/internal/suite/findings"
	"github.com/vmreplay/vmreplay/sim/internal/verdict"
	"github.com/vmreplay/vmreplay/sim/report"
)

// maxNotes is how many notes of one kind are printed without --verbose. Those on saved findings are all printed.
const maxNotes = 3

// A SearchText is the outcome of a search or a replay, with its text.
type SearchText struct{ *findings.SearchOutcome }

// OfSearch adds the headline, the notes and the next steps to the summary of an outcome.
func OfSearch(outcome *findings.SearchOutcome) *SearchText {
	out := &SearchText{outcome}
	out.Summary.Nothing = out.nothing()
	out.Summary.Sections = out.sections()
	out.Summary.Next = out.next()
	return out
}

// Text renders the findings and the summary for a terminal.
func (out *SearchText) Text() string {
	var b strings.Builder
	s, layout := out.Summary, out.Judging.Layout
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
func (out *SearchText) sections() (all []render.Section) {
	for _, kind := range findings.NoteKinds {
		texts := out.notes(kind)
		if more := len(texts) - maxNotes; more > 1 && kind != findings.NoteSaved && kind != findings.NoteUntested && !out.Judging.Layout.Verbose {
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
		if text := describeProbes(r.Suite); text != "" {
			all = append(all, render.Section{Label: "probed", Text: r.Path + ": " + text})
		}
	}
	all = append(all, out.Coverage().Sections()...)
	return append(all, render.Section{Label: "done", Text: out.headline()})
}

// Coverage returns that of all suites together.
func (out *SearchText) Coverage() findings.Coverage { return findings.CoverageOf(out.Reports...) }

// notes returns the texts of one kind. Those that decide the exit code come first.
func (out *SearchText) notes(kind string) []string {
	texts := map[bool][]string{}
	for _, r := range out.Reports {
		for _, n := range r.Suite.Notes {
			if len(out.Reports) > 1 && kind != findings.NoteNotRun && kind != findings.NoteUntested {
				n.Text = r.Path + ": " + n.Text
			}
			if decides := findings.IsObjection(n); n.Kind == kind {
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
	if trials := findings.DescribeTrials(s); trials != "" {
		text += "; tried " + trials
	}
	return text + skipped
}

// hasNothingToVary reports whether the search has skipped all its tests for that reason.
func (out *SearchText) hasNothingToVary() bool {
	unvaried := 0
	for _, r := range out.Reports {
		if r.Suite.Tests+findings.PlannedTrials(r.Suite) > 0 {
			return false
		}
		unvaried += r.Suite.Unvaried
	}
	return unvaried > 0
}

func (out *SearchText) hasSearched() bool {
	return slices.ContainsFunc(out.Reports, func(r *finding.Report) bool { return r.Suite.Command != "" })
}

// nothing is the headline if there is no finding.
func (out *SearchText) nothing() string {
	switch {
	case out.Verdict.Result() == verdict.Failed && out.notes(findings.NoteBroken) != nil:
		return "no race was found, but a test fails without any fault"
	case !out.Verdict.Result().HasRun():
		return "no verdict"
	case out.hasNothingToVary():
		return "nothing to vary: the tests pass, and have " + findings.WhyUnvaried
	case out.Coverage().IsPartial():
		return render.NothingFound + " in " + out.Coverage().Share()
	case out.hasSearched():
		return render.NothingFound
	}
	return "no replayed finding fails"
}

func (out *SearchText) headline() string {
	text := out.nothing()
	fresh, known, doubtful := out.Summary.Counts()
	switch {
	case len(out.Summary.Findings) == 0:
	case out.hasSearched():
		text = fmt.Sprintf("%s, %d known", render.Plural(fresh, "new finding"), known)
	default:
		text = fmt.Sprintf("%s failed again, %d known", render.Plural(fresh+known, "finding"), known)
	}
	if len(out.Summary.Findings) > 0 && !out.Verdict.Result().HasRun() {
		text = "no verdict; " + text
	}
	if doubtful > 0 {
		text += fmt.Sprintf(", %d doubtful", doubtful)
	}
	if advice := render.CountAdvice(out.Summary); advice > 0 {
		text += fmt.Sprintf(", %d as advice; advice fails nothing until it is saved", advice)
	}
	if unsettled := out.notes(findings.NoteUnsettled); unsettled != nil && out.Verdict.Passed() { // any may be a bug
		text += "; the search ended before it had analysed " + render.Plural(len(unsettled), "failure")
	}
	if len(out.Summary.Findings) == 0 && out.notes(findings.NoteAdvice) != nil {
		text += "; see the advice above"
	}
	if untested := out.notes(findings.NoteUntested); untested != nil {
		text += "; " + render.Plural(len(untested), "saved finding") + " could not be replayed, which fails --strict"
	}
	if out.Summary.Stopped != "" {
		text += "; the search was stopped early"
	}
	if fresh > 0 && !explore.Fails(out.Reports, out.Judging.FailOn) {
		text += "; --fail-on controller lets other races pass"
	}
	if left := out.notes(findings.NoteNotRun); left != nil {
		text += "; not run: " + strings.Join(left, ", ")
	}
	return text
}

// needsMoreTrials reports whether a longer search is the next step: nothing has failed, or the user has stopped the search.
func (out *SearchText) needsMoreTrials() bool {
	fresh, _, _ := out.Summary.Counts()
	isMerelyStopped := out.Summary.Stopped != "" && out.notes(findings.NoteBroken) == nil
	return fresh == 0 && (out.Verdict.Passed() || isMerelyStopped)
}

// next says what the user can do about the first finding, or to find one.
func (out *SearchText) next() []string {
	all := out.Summary.Findings
	if out.needsMoreTrials() {
		return append(nextForAdvice(all), out.Coverage().Advice()...)
	}
	if len(all) == 0 || !all[0].Fails() || out.Judging.AcceptsAll || all[0].Replay != findings.ReplayCommand(all[0].ID) {
		return nil
	}
	first := all[0]
	show := fmt.Sprintf("vmreplay show %s prints the steps of finding %d", first.ID, first.Number)
	if out.Judging.Save || slices.ContainsFunc(out.Reports, func(r *finding.Report) bool {
		return slices.ContainsFunc(r.Findings, func(f finding.Finding) bool { return f.ID == first.ID && f.File != "" })
	}) {
		return []string{show, `to accept it for now, add "accepted: REASON" to its file`}
	}
	return []string{show, first.Replay + " --save keeps it as a regression test"}
}
