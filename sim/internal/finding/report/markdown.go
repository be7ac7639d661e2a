package report

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
)

// maxMarkdown is the size limit of a Markdown report in bytes. GitHub's runner discards a step
// summary of more than 1 MiB; the rest is left for other output of the step.
const maxMarkdown = 900 << 10

// Markdown writes a summary for a CI job: first the unexpected runs, each with its replay command,
// then the remarks from the baseline file of known findings, then the matrix.
//
// The summary fits GitHub's size limit. If there is too much to show, the replay commands take
// priority, then the details of the runs, then the rest. A note says what was omitted.
func Markdown(w io.Writer, rs []Result) error {
	var b, baseline, matrix strings.Builder
	failed := slices.DeleteFunc(slices.Clone(rs), Result.AsExpected)
	b.WriteString("## vmreplay\n\n")
	fmt.Fprintf(&b, "%d %s: %d as expected, **%d unexpected**%s\n", len(rs), runOrRuns(len(rs)), len(rs)-len(failed), len(failed), warningCount(rs))

	const reserved = 1 << 10 // bytes kept free for the heading and the note on omissions
	sections, room, omitted := markdownRuns(failed, maxMarkdown-reserved)
	b.WriteString(strings.Join(sections, ""))
	markdownRemarks(&baseline, "Warnings", rs, func(r *Result) []string { return warningLines(r.Warnings) })
	markdownRemarks(&baseline, "Doubtful findings", rs, func(r *Result) []string { return r.Doubt })
	markdownRemarks(&baseline, "Advice", rs, (*Result).adviceLines)
	markdownRemarks(&baseline, "Baseline", rs, func(r *Result) []string { return r.Baseline })
	if err := MarkdownMatrix(&matrix, rs); err != nil {
		return err
	}
	for _, part := range []struct{ name, text string }{{"the notes on the baseline", baseline.String()}, {"the matrix", matrix.String()}} {
		if len(part.text) > room {
			omitted = append(omitted, part.name)
			continue
		}
		room -= len(part.text)
		b.WriteString(part.text)
	}
	if len(omitted) > 0 {
		fmt.Fprintf(&b, "\nOmitted to fit the size limit: %s. `--report json=FILE` writes all results.\n", strings.Join(omitted, "; "))
	}
	_, err := io.WriteString(w, b.String())
	return err
}

// markdownRuns returns a section for each run, as far as they fit into the byte limit room. It also
// returns the unused bytes and descriptions of what it omitted. Headings and replay commands take
// priority; details get only the remaining space.
func markdownRuns(rs []Result, room int) (sections []string, left int, omitted []string) {
	for i, r := range rs {
		section := markdownRun(r, "")
		if len(section) > room {
			omitted = append(omitted, fmt.Sprintf("%d unexpected %s", len(rs)-i, runOrRuns(len(rs)-i)))
			break
		}
		room -= len(section)
		sections = append(sections, section)
	}
	brief := 0
	for i, short := range sections {
		details := Printable(strings.Join(append(explanations(rs[i]), scheduleText(rs[i])...), "\n"))
		full := markdownRun(rs[i], truncate(details, maxBody))
		if extra := len(full) - len(short); extra <= room {
			sections[i], room = full, room-extra
		} else {
			brief++
		}
	}
	if brief > 0 {
		omitted = append(omitted, fmt.Sprintf("the details of %d %s", brief, runOrRuns(brief)))
	}
	return sections, room, omitted
}

// MarkdownMatrix writes only the matrix, as one table for each controller.
func MarkdownMatrix(w io.Writer, rs []Result) error {
	var b strings.Builder
	for _, block := range Blocks(rs) {
		block.markdown(&b)
	}
	_, err := io.WriteString(w, b.String())
	return err
}

// runOrRuns returns the noun that goes with a number of runs.
func runOrRuns(n int) string {
	if n == 1 {
		return "run"
	}
	return "runs"
}

func markdownRun(r Result, details string) string {
	var b strings.Builder
	fmt.Fprintf(&b, "\n### %s: %s\n\n", MarkdownText(r.title()), MarkdownText(outcome(r)))
	if details != "" {
		b.WriteString(CodeBlock("text", strings.TrimRight(details, "\n")))
	}
	if r.Replay != "" {
		b.WriteString("\nTo replay it:\n\n")
		b.WriteString(CodeBlock("text", OneLine(r.Replay)))
	}
	return b.String()
}

// markdownRemarks writes a section that lists some remarks of each run, if there are any.
func markdownRemarks(b *strings.Builder, title string, rs []Result, remarksOf func(*Result) []string) {
	heading := "\n### " + title + "\n\n"
	for _, r := range rs {
		for _, line := range remarksOf(&r) {
			fmt.Fprintf(b, "%s- %s: %s\n", heading, MarkdownText(r.Scenario), MarkdownText(line))
			heading = ""
		}
	}
}

// CodeBlock returns lines as a code block of Markdown. The fence is longer than any run of backticks in the lines, so they
// cannot end the block.
func CodeBlock(language string, lines ...string) string {
	text := strings.Join(lines, "\n")
	fence := "```"
	for strings.Contains(text, fence) {
		fence += "`"
	}
	return fence + language + "\n" + text + "\n" + fence + "\n"
}

func (m *Block) markdown(b *strings.Builder) {
	fmt.Fprintf(b, "\n| %s |", MarkdownText(m.Heading))
	for _, v := range m.Variants {
		fmt.Fprintf(b, " %s |", MarkdownText(v))
	}
	b.WriteString("\n| --- |" + strings.Repeat(" --- |", len(m.Variants)) + "\n")
	for _, row := range m.Rows {
		fmt.Fprintf(b, "| %s |", MarkdownText(row.Scenario))
		for _, v := range m.Variants {
			fmt.Fprintf(b, " %s |", row.markdownCell(v))
		}
		b.WriteByte('\n')
	}
}

func (row *Row) markdownCell(variant string) string {
	c := row.cells[variant]
	switch {
	case !c.Ran:
		return "–"
	case c.Unexpected:
		return "**" + c.String() + "!**"
	}
	return c.String()
}

// MarkdownText returns s on one line, with Markdown and HTML syntax escaped.
func MarkdownText(s string) string { return mask.InMarkdown(OneLine(s)) }
