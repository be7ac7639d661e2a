package finding

import (
	"fmt"
	"strings"

	"github.com/vmreplay/vmreplay/sim/report"
)

// maxEffectLines bounds the check's message, which may contain a whole stack trace.
const maxEffectLines = 12

// labelColumns is the width of the column that holds the label of each section.
const labelColumns = 11

// Text renders the finding for a terminal, without wrapping.
func (f *Finding) Text() string { return f.wrapped(0) }

// wrapped renders the finding within width columns; 0 means no limit. The replay command stays on
// one line, so that it can be copied.
func (f *Finding) wrapped(width int) string {
	var b strings.Builder
	status, id := "FOUND", ""
	if f.Known {
		status = "KNOWN"
	} else if f.Inconclusive {
		status = "INCONCLUSIVE"
	}
	if f.ID != "" {
		id = "  [" + f.ID + "]"
	}
	b.WriteString(report.Fit(fmt.Sprintf("%-10s %s: %s%s", status, f.Scenario, f.Check, id), width))
	if width > 0 {
		width = max(width-labelColumns, 1)
	}
	section := func(label string, texts ...string) {
		for _, text := range texts {
			for line := range strings.Lines(report.Fit(text, width)) {
				fmt.Fprintf(&b, "%-*s%s", labelColumns, "  "+label, line)
				label = ""
			}
		}
	}
	section("trigger", f.trigger()...)
	section("effect", f.Effect[:min(len(f.Effect), maxEffectLines)]...)
	if more := len(f.Effect) - maxEffectLines; more > 0 {
		section("", "... and "+Plural(more, "more line"))
	}
	section("outlook", f.Healing)
	section("cause", append([]string{f.Cause}, f.Analysis...)...)
	section("note", f.Notes...)
	width = 0
	section("replay", f.Replay)
	return b.String()
}

func (f *Finding) trigger() []string {
	if len(f.Trigger) == 0 {
		return []string{"no fault is injected"}
	}
	return f.Trigger
}

// Text renders the search and its findings for a terminal of the given width; 0 means no limit.
// verbose adds the statistics.
func (s *Search) Text(verbose bool, width int) string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s, variant %s: %s\n", s.Scenario, s.Variant, s.headline())
	fmt.Fprintf(&b, "  %s, %d failed\n", Plural(s.Schedules, "schedule"), s.Failed)
	if verbose {
		for _, line := range s.Statistics {
			fmt.Fprintf(&b, "  %s\n", line)
		}
	}
	if len(s.NeverEvaluated) > 0 {
		fmt.Fprintf(&b, "  checks that were never evaluated: %s\n", strings.Join(s.NeverEvaluated, ", "))
	}
	if len(s.NeverTrue) > 0 {
		fmt.Fprintf(&b, "  \"sometimes\" conditions that were never true: %s\n", strings.Join(s.NeverTrue, ", "))
	}
	parts := []string{report.Fit(b.String(), width)}
	for _, list := range [][]Finding{s.Findings, s.Inconclusive} {
		for i := range list {
			parts = append(parts, list[i].wrapped(width))
		}
	}
	for _, line := range s.BaselineNotes() {
		parts = append(parts, report.Fit("  "+line, width))
	}
	return strings.Join(parts, "\n")
}

func (s *Search) headline() string {
	text := "nothing found"
	if len(s.Findings) > 0 {
		text = Plural(len(s.Findings), "finding")
	}
	known := 0
	for i := range s.Findings {
		if s.Findings[i].Known {
			known++
		}
	}
	if known > 0 {
		text += fmt.Sprintf(", %d of them known", known)
	}
	if n := len(s.Inconclusive); n > 0 {
		text += ", " + Plural(n, "inconclusive run")
	}
	if s.Interrupted {
		text += ", ended early"
	}
	return text
}
