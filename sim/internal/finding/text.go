package finding

import (
	"fmt"
	"strings"

	"github.com/vmreplay/vmreplay/sim/report"
)

// maxEffectLines bounds the check's message, which may contain a whole stack trace.
const maxEffectLines = 12

// Text renders the finding for a terminal.
func (f *Finding) Text() string {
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
	fmt.Fprintf(&b, "%-10s %s: %s%s\n", status, f.Scenario, f.Check, id)
	section := func(label string, lines ...string) {
		for _, line := range lines {
			if line != "" {
				fmt.Fprintf(&b, "  %-8s %s\n", label, line)
				label = ""
			}
		}
	}
	section("trigger", f.trigger()...)
	section("effect", f.Effect[:min(len(f.Effect), maxEffectLines)]...)
	if more := len(f.Effect) - maxEffectLines; more > 0 {
		section("", "... and "+Plural(more, "more line"))
	}
	section("cause", append([]string{f.Cause}, f.Analysis...)...)
	section("note", f.Notes...)
	section("replay", f.Replay)
	return report.Printable(b.String())
}

func (f *Finding) trigger() []string {
	if len(f.Trigger) == 0 {
		return []string{"no fault is injected"}
	}
	return f.Trigger
}

// Text renders the search and its findings for a terminal. verbose adds the statistics.
func (s *Search) Text(verbose bool) string {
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
	for _, list := range [][]Finding{s.Findings, s.Inconclusive} {
		for i := range list {
			b.WriteString("\n" + list[i].Text())
		}
	}
	for _, line := range s.BaselineNotes() {
		fmt.Fprintf(&b, "\n  %s\n", line)
	}
	return report.Printable(b.String())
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
