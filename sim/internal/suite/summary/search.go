package summary

import (
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/suite/findings"
)

// maxNotes is how many notes of one kind are printed without --verbose. Those on saved findings and on the base are all printed.
const maxNotes = 3

// A SearchText is the outcome of a search or a replay, with its text.
type SearchText struct{ *findings.SearchOutcome }

// OfSearch adds the notes, the headline, the extent and the next steps to the summary of an outcome.
func OfSearch(outcome *findings.SearchOutcome) *SearchText {
	out := &SearchText{outcome}
	out.Summary.Inherited = len(out.notes(findings.NoteKnown))
	out.Summary.Nothing = out.nothing()
	out.Summary.Sections = slices.Concat(out.details(), out.answer())
	out.Summary.Next = out.next()
	return out
}

// Text renders the findings and the summary for a terminal. The summary of a search is its last four lines: what was found,
// what was tried, what was not, and the next step.
func (out *SearchText) Text() string {
	var b strings.Builder
	s, layout := out.Summary, out.Judging.Layout
	var details []render.Section
	for i := range s.Findings {
		if f := &s.Findings[i]; f.Known && !layout.Verbose {
			details = append(details, render.Section{Label: "known", Text: describeKnown(f)})
		} else {
			b.WriteString("\n" + f.Render(layout))
		}
	}
	for _, r := range out.Reports {
		for _, line := range r.Baseline() {
			details = append(details, render.Section{Label: "baseline", Text: line})
		}
	}
	details = append(details, out.details()...)
	answer := out.answer()
	if len(s.Next) > 0 {
		answer = append(answer, render.Section{Label: "next", Text: s.Next[0]})
	}
	if !out.hasSearched() {
		return b.String() + out.paragraph(slices.Concat(details, answer))
	}
	return b.String() + out.paragraph(details) + out.paragraph(answer)
}

// maxKnownTrigger is how many characters of its trigger the line of a known finding has.
const maxKnownTrigger = 120

// describeKnown gives a known finding one line. Its place and its trigger tell two races of one test apart.
func describeKnown(f *render.Description) string {
	text := fmt.Sprintf("%s, %s: %s", f.ID, f.Class, render.TitleOf(f))
	if f.Source != nil {
		text += fmt.Sprintf("; see %s:%d", f.Source.File, f.Source.Line)
	}
	if len(f.Trigger) > 0 {
		text += "; trigger: " + findings.Gist(strings.Join(f.Trigger, ", "), maxKnownTrigger)
	}
	return text
}

// judgesChange reports whether the search has had a base.
func (out *SearchText) judgesChange() bool { return out.notes(findings.NoteBase) != nil }

// Extent returns the share of its plan that a search without a base has tried, or "". Such a search passes with any share, so
// the share stands beside its verdict.
func (out *SearchText) Extent() string {
	if out.judgesChange() {
		return ""
	}
	return out.Coverage().Tried()
}

// paragraph renders sections after an empty line, or returns "" if there are none.
func (out *SearchText) paragraph(sections []render.Section) string {
	if len(sections) == 0 {
		return ""
	}
	text := "\n"
	for _, section := range sections {
		section.Text = strings.Join(strings.Fields(section.Text), " ")
		text += report.Fit(section.String(), out.Judging.Layout.Width)
	}
	return text
}

// details returns the notes, and with --verbose the counts of each suite.
func (out *SearchText) details() (all []render.Section) {
	isVerbose := out.Judging.Layout.Verbose
	for _, kind := range findings.NoteKinds {
		texts := out.notes(kind)
		printsAll := isVerbose || kind == findings.NoteSaved || kind == findings.NoteUntested || kind == findings.NoteBase
		if more := len(texts) - maxNotes; more > 1 && !printsAll {
			texts = append(texts[:maxNotes], fmt.Sprintf("%d more, which --verbose prints", more))
		}
		for _, text := range texts {
			all = append(all, render.Section{Label: kind, Text: text})
		}
	}
	versions := out.describeKubernetes()
	isInAnswer := out.hasSearched() && len(versions) == 1
	if isVerbose || !isInAnswer {
		for _, text := range versions {
			all = append(all, render.Section{Label: "server", Text: text})
		}
	}
	if isVerbose {
		all = append(all, out.counts()...)
	}
	return all
}

// answer returns the headline, and for a search what it has tried and what it has not.
func (out *SearchText) answer() []render.Section {
	all := []render.Section{{Label: "done", Text: out.headline()}}
	if !out.hasSearched() {
		if left := out.notes(findings.NoteNotRun); left != nil { // the change of --base may be in one of those
			all = append(all, render.Section{Label: render.LabelNotTried, Text: strings.Join(left, "; ")})
		}
		return all
	}
	all = append(all, render.Section{Label: "tried", Text: out.tried()})
	return append(all, render.Section{Label: render.LabelNotTried, Text: out.notTried()})
}

// Coverage returns that of all suites together.
func (out *SearchText) Coverage() findings.Coverage { return findings.CoverageOf(out.Reports...) }

// notes returns the texts of one kind. Those that decide the exit code come first.
func (out *SearchText) notes(kind string) []string {
	texts := map[bool][]string{}
	for _, r := range out.Reports {
		for _, n := range r.Suite.Notes {
			if len(out.Reports) > 1 && kind != findings.NoteNotRun && kind != findings.NoteUntested && kind != findings.NoteBase {
				n.Text = r.Path + ": " + n.Text
			}
			if decides := findings.IsObjection(n); n.Kind == kind {
				texts[decides] = append(texts[decides], n.Text)
			}
		}
	}
	return append(texts[true], texts[false]...)
}

func (out *SearchText) hasSearched() bool {
	return slices.ContainsFunc(out.Reports, func(r *finding.Report) bool { return r.Suite.Command != "" })
}
