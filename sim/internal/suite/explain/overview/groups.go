package overview

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/suite/explain"
)

// screenLines is how many lines the groups may have together.
const screenLines = 30

// Explanations returns as much about the causes as fits on a screen. The cause with the most failures gets its evidence
// first. Then as many causes as possible are named, and the rest of the screen goes to their evidence.
func (o *Overview) Explanations(page Page) []string {
	if len(o.groups) == 0 {
		return nil
	}
	bySize := make([]int, len(o.groups))
	for i := range bySize {
		bySize[i] = i
	}
	slices.SortStableFunc(bySize, func(a, b int) int { return cmp.Compare(len(o.groups[b]), len(o.groups[a])) })

	texts := make([][]string, len(o.groups))
	room := screenLines - 1 // one line counts what is left out
	offer := func(i int, entries []string) {
		text := page.Fit(entries...)
		if growth := len(text) - len(texts[i]); growth <= room {
			texts[i] = text
			room -= growth
		}
	}
	largest := bySize[0]
	texts[largest] = page.Fit(o.groups[largest].head()...)
	room -= len(texts[largest])
	whole := o.groups[largest].withEvidence()
	if len(o.groups) == 1 {
		whole = o.groups[largest].withMessageAndEvidence()
	}
	for n := len(o.groups[largest].head()); n <= len(whole); n++ { // a narrow terminal may have room only for a part
		offer(largest, whole[:n])
	}
	for _, i := range bySize[1:] {
		offer(i, o.groups[i].head())
	}
	for _, i := range bySize[1:] {
		offer(i, o.groups[i].withEvidence())
	}
	for _, i := range bySize { // the output of go test has the messages too, although perhaps many screens earlier
		offer(i, o.groups[i].withMessageAndEvidence())
	}
	return append(slices.Concat(texts...), page.Fit(o.leftOut(texts)...)...)
}

// leftOut counts the groups without a text.
func (o *Overview) leftOut(texts [][]string) []string {
	causes := 0
	tests := 0
	for i, g := range o.groups {
		if texts[i] == nil {
			causes++
			tests += len(g)
		}
	}
	if causes == 0 {
		return nil
	}
	return []string{fmt.Sprintf("not shown: %s of %s", render.Plural(causes, "more cause"), render.Plural(tests, "failure"))}
}

// cause returns the first line of a group.
func (g group) cause() string {
	first := g[0].Repetition
	if headline := first.Report.Headline(); headline != "" {
		return headline
	}
	if len(g) == 1 {
		return g[0].Package + ": " + g[0].ending()
	}
	place := first.Cause.Line.Place
	if place.Function == "" {
		return fmt.Sprintf("several tests fail at one line: %s", place)
	}
	return fmt.Sprintf("several tests fail at one line: %s, in %s", place, place.Function)
}

// head returns the cause and the tests that it fails.
func (g group) head() []string {
	switch {
	case len(g) > 1:
		return []string{g.cause(), fmt.Sprintf("  %d tests fail in %s: %s", len(g), packagesOf(g), namesOf(g))}
	case g[0].Repetition.Report.Headline() != "":
		return []string{g.cause(), "  " + g[0].Package + ": " + g[0].ending()}
	}
	return []string{g.cause()}
}

func (g group) withMessageAndEvidence() []string {
	report := g[0].Repetition.Report
	if report == nil || report.Message == "" {
		return g.withEvidence()
	}
	return g.withEvidence("  its message: " + report.BriefMessage())
}

// withEvidence returns the head and the evidence. The entries of afterEnding follow the line that says where the test fails.
func (g group) withEvidence(afterEnding ...string) []string {
	entries := g.head()
	report := g[0].Repetition.Report
	if report == nil {
		return entries
	}
	if len(g) > 1 {
		entries = append(entries, "  "+g[0].ending())
	}
	entries = append(entries, afterEnding...)
	for _, line := range report.BriefEvidence() {
		entries = append(entries, "  "+line)
	}
	return append(entries, g.otherErrors()...)
}

// otherErrors keeps a shared refusal from hiding a second mistake.
func (g group) otherErrors() []string {
	first := g[0].Repetition.Cause
	others := filter(g, func(f ExaminedFailure) bool {
		return f.Repetition.Cause.Error != "" && !f.Repetition.Cause.HasErrorOf(first)
	})
	if len(others) == 0 {
		return nil
	}
	example := others[0].Repetition.Cause
	return []string{fmt.Sprintf("  a controller has another error in %s, such as %q in %s: %s",
		render.Plural(len(others), "test"), example.Queue, others[0].shortName(), explain.ErrorEnd(example.Error))}
}

// ending says where and when a test with a report fails.
func (f ExaminedFailure) ending() string {
	return fmt.Sprintf("%s %s, in %s", f.Description, f.Repetition.Report.Ending(), repetitionName(f.Repetition.OnlyNeighbours))
}

func repetitionName(onlyNeighbours bool) string {
	if onlyNeighbours {
		return "a recorded repetition of a part of the suite"
	}
	return "a recorded repetition"
}
