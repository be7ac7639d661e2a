package search

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/report"
)

// mostTold is how many causes a summary tells of.
const mostTold = 8

// Summary writes what a reviewer wants to know in ten lines of Markdown: what is new, what
// is known and what is gone. New causes come first.
func Summary(w io.Writer, reports []*Report) error {
	var fresh, known, gone, idle []string
	played, early := 0, ""
	for _, r := range reports {
		played += r.Schedules.Total()
		if r.Interrupted {
			early = ", ended early"
		}
		for i := range r.Findings {
			if f := &r.Findings[i]; f.Known == nil {
				fresh = append(fresh, markdownf("- **new** in %s: %s (`%s`)", r.Scenario, r.inALine(f), f.ID))
			} else {
				known = append(known, markdownf("- known in %s: `%s`, %s (%s)", r.Scenario, f.ID, f.Known.Reason, f.Known.Owner))
			}
		}
		for _, k := range r.Gone {
			gone = append(gone, markdownf("- gone from %s: `%s`, %s (%s)", r.Scenario, k.ID, k.Reason, k.Owner))
		}
		if checks := r.Coverage.NeverJudged; len(checks) > 0 && len(r.Shards) == r.Of {
			idle = append(idle, markdownf("- never put to the test in %s: %s", r.Scenario, strings.Join(checks, ", ")))
		}
	}
	lines := []string{fmt.Sprintf("%d new, %d known, %d gone, in %d orders of events%s", len(fresh), len(known), len(gone), played, early)}
	all := slices.Concat(fresh, idle, gone, known)
	lines = append(lines, all[:min(len(all), mostTold)]...)
	if more := len(all) - mostTold; more > 0 {
		lines = append(lines, fmt.Sprintf("- and %d more", more))
	}
	_, err := fmt.Fprintln(w, strings.Join(lines, "\n"))
	return err
}

// inALine is a finding with where to look, and with how often it was met.
func (r *Report) inALine(f *Finding) string {
	parts := []string{f.Title()}
	if file, line := r.Line(f); file != "" {
		parts = append(parts, fmt.Sprintf("at %s:%d", file, line))
	}
	parts = append(parts, fmt.Sprintf("in %d of %d orders", f.Runs, r.Schedules.Total()))
	return strings.Join(append(parts, f.Baseline()...), "; ")
}

// markdownf fills in texts that stay text, and on their line: whoever sends a pull request chooses them.
func markdownf(format string, texts ...string) string {
	var args []any
	for _, text := range texts {
		// Between backticks no backslash keeps another one from ending the code.
		args = append(args, report.MarkdownText(strings.ReplaceAll(text, "`", "'")))
	}
	return fmt.Sprintf(format, args...)
}
