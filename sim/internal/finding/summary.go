package finding

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/report"
)

// maxSummaryItems keeps a summary within ten lines.
const maxSummaryItems = 8

// WriteSummary writes at most ten lines of Markdown for a pull request: what is new, gone and
// known. New findings come first.
func WriteSummary(w io.Writer, searches []Search) error {
	var fresh, inconclusive, known, gone, unevaluated []string
	schedules, early := 0, ""
	for _, s := range searches {
		schedules += s.Schedules
		if s.Interrupted {
			early = ", ended early"
		}
		for i := range s.Findings {
			if f := &s.Findings[i]; f.Known {
				known = append(known, markdownf("- known in %s: `%s`, %s", s.Scenario, f.ID, f.Title()))
			} else {
				fresh = append(fresh, markdownf("- **new** in %s: %s (`%s`)", s.Scenario, f.oneLine(s.Schedules), f.ID))
			}
		}
		for _, f := range s.Inconclusive {
			inconclusive = append(inconclusive, markdownf("- **inconclusive** in %s: a run is %s", s.Scenario, f.Check))
		}
		for _, e := range s.Gone {
			gone = append(gone, markdownf("- gone: `%s`, %s", e.ID, e.Label()))
		}
		if len(s.NeverEvaluated) > 0 {
			unevaluated = append(unevaluated, markdownf("- never evaluated in %s: %s", s.Scenario, strings.Join(s.NeverEvaluated, ", ")))
		}
	}
	lines := []string{fmt.Sprintf("%d new, %d known, %d gone, in %s%s", len(fresh), len(known), len(gone), Plural(schedules, "schedule"), early)}
	items := slices.Concat(fresh, inconclusive, gone, unevaluated, known)
	lines = append(lines, items[:min(len(items), maxSummaryItems)]...)
	if more := len(items) - maxSummaryItems; more > 0 {
		lines = append(lines, fmt.Sprintf("- and %d more", more))
	}
	_, err := fmt.Fprintln(w, strings.Join(lines, "\n"))
	return err
}

// oneLine describes the finding with its trigger, its source line and how often it occurred.
func (f *Finding) oneLine(schedules int) string {
	parts := []string{f.Title() + ", " + f.When()}
	if len(f.Locations) > 0 {
		parts = append(parts, fmt.Sprintf("at %s:%d", f.Locations[0].File, f.Locations[0].Line))
	}
	parts = append(parts, fmt.Sprintf("in %d of %s", f.Runs, Plural(schedules, "schedule")))
	if f.Replay != "" {
		parts = append(parts, "replay with "+f.Replay)
	}
	return strings.Join(append(parts, f.Notes...), "; ")
}

// When returns the trigger as a clause: "when the create fails".
func (f *Finding) When() string { return "when " + strings.Join(f.trigger(), ", and ") }

// markdownf formats a line in which every argument is plain text. The author of a pull request
// controls these texts, so they must not become markup or add lines.
func markdownf(format string, texts ...string) string {
	var args []any
	for _, text := range texts {
		// A backslash does not escape a backtick inside a code span.
		args = append(args, report.MarkdownText(strings.ReplaceAll(text, "`", "'")))
	}
	return fmt.Sprintf(format, args...)
}
