package report

import (
	"fmt"
	"io"
	"slices"
	"strings"
)

// Markdown writes a summary for a job's page: what went otherwise than written
// down first, with the command that repeats it, then the matrix.
func Markdown(w io.Writer, rs []Result) error {
	var b strings.Builder
	others := surprises(rs)
	b.WriteString("## vmreplay\n\n")
	fmt.Fprintf(&b, "%d %s: %d as expected, **%d unexpected**\n", len(rs), plural(len(rs), "run"), len(rs)-others, others)
	for _, r := range rs {
		if !r.AsExpected() {
			markdownDetails(&b, r)
		}
	}
	markdownBaseline(&b, rs)
	if err := MarkdownMatrix(&b, rs); err != nil {
		return err
	}
	_, err := io.WriteString(w, b.String())
	return err
}

// MarkdownMatrix writes the matrix alone, a table for each controller.
func MarkdownMatrix(w io.Writer, rs []Result) error {
	var b strings.Builder
	for _, block := range Blocks(rs) {
		block.markdown(&b)
	}
	_, err := io.WriteString(w, b.String())
	return err
}

func plural(n int, word string) string {
	if n == 1 {
		return word
	}
	return word + "s"
}

func markdownDetails(b *strings.Builder, r Result) {
	fmt.Fprintf(b, "\n### %s, variant %s: %s\n\n", MarkdownText(r.Scenario), MarkdownText(r.Variant), MarkdownText(outcome(r)))
	if text := Printable(strings.Join(append(explanations(r), scheduleText(r)...), "\n")); text != "" {
		fence(b, text)
	}
	if r.Replay != "" {
		b.WriteString("\nTo repeat it:\n\n")
		fence(b, oneLine(r.Replay))
	}
}

func markdownBaseline(b *strings.Builder, rs []Result) {
	heading := "\n### What the baseline says\n\n"
	for _, r := range rs {
		for _, line := range r.Baseline {
			fmt.Fprintf(b, "%s- %s: %s\n", heading, MarkdownText(r.Scenario), MarkdownText(line))
			heading = ""
		}
	}
}

// fence writes a block of code that ends where it should: its fence is longer
// than any in the text.
func fence(b *strings.Builder, text string) {
	marks := "```"
	for strings.Contains(text, marks) {
		marks += "`"
	}
	fmt.Fprintf(b, "%s text\n%s\n%s\n", marks, strings.TrimRight(text, "\n"), marks)
}

func (m *Block) markdown(b *strings.Builder) {
	fmt.Fprintf(b, "\n| %s |", MarkdownText(m.Controller))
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

// MarkdownText is a text that stays one: what Markdown or HTML would take for a
// sign of theirs is escaped.
func MarkdownText(s string) string {
	var b strings.Builder
	for _, r := range oneLine(s) {
		switch {
		case r == '<':
			b.WriteString("&lt;")
		case r == '&':
			b.WriteString("&amp;")
		case strings.ContainsRune("\\`*_{}[]()#+!|~>@", r):
			b.WriteRune('\\')
			b.WriteRune(r)
		default:
			b.WriteRune(r)
		}
	}
	return b.String()
}

// Annotations writes a workflow command of GitHub for each run that went
// otherwise than written down: an error. What a baseline says is a notice.
func Annotations(w io.Writer, rs []Result) error {
	var b strings.Builder
	for _, r := range rs {
		level, lines := "notice", r.Baseline
		if !r.AsExpected() {
			level, lines = "error", slices.Concat(lines, explanations(r), scheduleText(r))
		} else if len(lines) == 0 {
			continue
		}
		file, line, column := placeOf(r)
		text := strings.Join(lines, "\n")
		if r.Replay != "" {
			text += "\n" + oneLine(r.Replay)
		}
		title := oneLine(r.Scenario) + ", variant " + oneLine(r.Variant) + ": " + outcome(r)
		fmt.Fprintf(&b, "::%s file=%s,line=%d,col=%d,title=%s::%s\n",
			level, githubProperty(oneLine(file)), line, column, githubProperty(title), githubText(Printable(text)))
	}
	_, err := io.WriteString(w, b.String())
	return err
}

// placeOf is where a reviewer should look: at the code, else at the check that failed, else at
// the scenario.
func placeOf(r Result) (file string, line, column int) {
	if r.CodeFile != "" {
		return r.CodeFile, r.CodeLine, 1
	}
	for _, c := range r.Checks {
		if !c.OK && c.File != "" {
			return c.File, max(c.Line, 1), max(c.Column, 1)
		}
	}
	return r.Path, 1, 1
}

// githubText escapes what would end the command or begin another.
func githubText(s string) string {
	return strings.NewReplacer("%", "%25", "\r", "%0D", "\n", "%0A").Replace(s)
}

// githubProperty escapes what would end a property too.
func githubProperty(s string) string {
	return strings.NewReplacer(":", "%3A", ",", "%2C").Replace(githubText(s))
}
