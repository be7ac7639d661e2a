package render

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/util/textfit"
)

// A Markdown summary lists at most maxSummaryItems items, and shows at most maxFullFindings findings in full.
const (
	maxSummaryItems = 8
	maxFullFindings = 5
)

// A Markdown summary has at most maxSections sections, each with a listing of at most maxListingLines
// lines.
const (
	maxSections     = 30
	maxListingLines = 40
)

// A section of a finding in Markdown has at most maxItems items of maxItemColumns columns.
const (
	maxItems       = 5
	maxItemColumns = 300
)

// Markdown renders the finding for an issue or a pull request. Its replay command works in any checkout.
func (f *Description) Markdown() string {
	var b strings.Builder
	b.WriteString(markdownf("### %s\n\n", f.heading()))
	if f.ID != "" {
		b.WriteString(strings.TrimPrefix(markdownf("%s, `%s`\n\n", f.standing(), f.ID), ", "))
	}
	section := func(label string, items []string, always ...string) {
		if len(items) > maxItems {
			items = append(slices.Clone(items[:maxItems]), textfit.Ellipsis)
		}
		var texts []string
		for _, item := range slices.Concat(items, always) {
			if item != "" {
				texts = append(texts, markdownf("%s", item))
			}
		}
		if len(texts) > 0 {
			fmt.Fprintf(&b, "**%s:** %s\n\n", label, strings.Join(texts, "; "))
		}
	}
	section("Trigger", f.trigger())
	section("Effect", f.Effect, f.Lasts, f.affected(maxItemColumns))
	cause, evidence := SplitEvidence(f)
	section("Cause", cause)
	if f.Source != nil {
		b.WriteString(report.CodeBlock("text", f.sourceLines(maxItemColumns)...) + "\n")
	}
	section("Evidence", evidence)
	section("Note", f.notes())
	if command := f.portableReplay(); command != "" {
		b.WriteString("**Replay:**\n\n" + report.CodeBlock("sh", verbatim(command)))
	}
	return strings.TrimRight(b.String(), "\n") + "\n"
}

// maxScriptBytes keeps an issue within GitHub's limit of 65,536 characters.
const maxScriptBytes = 48 << 10

// MarkdownSteps continues Description.Markdown with a script that shows the finding. It returns "" if there is no script,
// or if an issue cannot hold it.
func MarkdownSteps(script string) string {
	if script == "" || len(script) > maxScriptBytes {
		return ""
	}
	return "\n**Steps with kubectl:** save this as `repro.sh`, and run `bash repro.sh`.\n\n" + report.CodeBlock("bash", strings.TrimSuffix(script, "\n"))
}

func (f *Description) portableReplay() string { return cmp.Or(f.Elsewhere, f.Replay) }

// WriteMarkdown writes the summary for a pull request: at most ten lines on what is new, gone and known,
// then the worst new findings in full, and the first line of each section.
func (s *Summary) WriteMarkdown(w io.Writer) error { return s.WriteMarkdownAs(w, Layout{}) }

// WriteMarkdownAs is like WriteMarkdown. It only lists the findings that the layout folds.
func (s *Summary) WriteMarkdownAs(w io.Writer, l Layout) error {
	var fresh, inconclusive, doubtful, known, gone, unevaluated, full []string
	for i := range s.Findings {
		switch f := &s.Findings[i]; {
		case f.Known:
			known = append(known, f.item("known"))
		case f.IsAdvice:
			doubtful = append(doubtful, f.item("advice"))
		case !f.Fails():
			doubtful = append(doubtful, f.item("doubtful")+f.markdownDoubt())
		default:
			fresh = append(fresh, f.item("**new**"))
			if len(full) < maxFullFindings && !l.folds(f) {
				full = append(full, "\n"+f.Markdown())
			}
		}
	}
	early := ""
	for _, search := range s.Searches {
		early = cmp.Or(early, search.early())
		for _, f := range search.Inconclusive {
			inconclusive = append(inconclusive, markdownf("- **inconclusive** in %s: a run is %s", search.Scenario, f.Check))
		}
		for _, e := range search.Gone {
			gone = append(gone, markdownf("- gone: `%s`, %s", e.ID, e.Label()))
		}
		if len(search.NeverEvaluated) > 0 {
			unevaluated = append(unevaluated, markdownf("- never evaluated in %s: %s", search.Scenario, strings.Join(search.NeverEvaluated, ", ")))
		}
	}
	lines := []string{fmt.Sprintf("%d new, %d known, %d gone, in %s%s", len(fresh), len(known), len(gone), Plural(s.Schedules, "schedule"), s.withRemarks(early))}
	if s.Lead != "" {
		lines[0] = markdownf("**%s**; ", s.Lead) + lines[0]
	}
	items := slices.Concat(fresh, inconclusive, gone, doubtful, unevaluated, known)
	lines = append(lines, items[:min(len(items), maxSummaryItems)]...)
	if more := len(items) - maxSummaryItems; more > 0 {
		lines = append(lines, fmt.Sprintf("- and %d more", more))
	}
	if len(s.Findings) == 0 && s.Nothing != "" {
		lines = append(lines, markdownf("\n%s", s.Nothing))
	}
	if len(s.Sections) > 0 {
		full = append(full, "\n")
	}
	for _, section := range s.Sections[:min(len(s.Sections), maxSections)] {
		full = append(full, section.Markdown())
	}
	_, err := io.WriteString(w, strings.Join(lines, "\n")+"\n"+strings.Join(full, ""))
	return err
}

// Markdown returns the section as an item of a list.
func (s Section) Markdown() string {
	text := markdownf("- %s\n", strings.TrimPrefix(s.Label+": "+s.Text, ": "))
	if s.Listing == "" {
		return text
	}
	var lines []string
	for _, line := range s.Details[:min(len(s.Details), maxListingLines)] {
		lines = append(lines, textfit.Clip(verbatim(line), maxItemColumns))
	}
	if len(s.Details) > maxListingLines {
		lines = append(lines, textfit.Ellipsis)
	}
	return text + "\n" + report.CodeBlock(s.Listing, lines...) + "\n"
}

// item returns the finding as an item of a list. state is Markdown.
func (f *Description) item(state string) string {
	rank := strings.TrimPrefix(RankOf(f)+", ", ", ")
	return "- " + state + markdownf(" in %s: %s (", f.Scenario, f.heading()) + rank + markdownf("`%s`)", f.ID)
}

// markdownDoubt continues the item of a doubtful finding.
func (f *Description) markdownDoubt() string {
	text := markdownf(": it needs %s", f.Doubt)
	if f.Remedy != "" {
		text += markdownf("; to settle it, %s", f.Remedy)
	}
	return text
}

// markdownf formats a line in which every argument is plain text. The author of a pull request
// controls these texts, so they must not become markup or add lines.
func markdownf(format string, texts ...string) string {
	var args []any
	for _, text := range texts {
		// A backslash does not escape a backtick inside a code span.
		args = append(args, report.MarkdownText(strings.ReplaceAll(textfit.Clip(report.OneLine(text), maxItemColumns), "`", "'")))
	}
	return fmt.Sprintf(format, args...)
}
