package render

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding/consequence"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/util/textfit"
)

// Without --verbose, a finding has at most MaxLines lines of MaxColumns columns. Only the replay command
// may be wider, because it must stay on one line to be copied.
const (
	MaxLines   = 15
	MaxColumns = 100
)

const (
	// labelColumns is the width of the column that holds the label of each section.
	labelColumns = 12
	// minColumns is the narrowest terminal that the layout follows, and minTitleColumns the least room
	// in which a title stands beside its rank.
	minColumns      = 30
	minTitleColumns = 40
	maxTitleLines   = 2
	maxLastsLines   = 2
)

// A Layout says how much of a finding a terminal shows.
type Layout struct {
	// Width is the width of the terminal; 0 means that it is unknown.
	Width int
	// Verbose shows everything, in any number of lines.
	Verbose bool
	// FoldMinor shows only the first line of a minor finding that is known or doubtful, unless Verbose is set.
	FoldMinor bool
	// foldsNew extends FoldMinor to new findings.
	foldsNew bool
}

// BesideWorse returns the layout for a search that has a new finding above minor. A new minor finding is then folded,
// unless it reaches the gate and so fails the command.
func BesideWorse(l Layout, gate consequence.Level) Layout {
	l.foldsNew = !consequence.Minor.Reaches(gate)
	return l
}

func (l Layout) columns() int { return min(max(cmp.Or(l.Width, MaxColumns), minColumns), MaxColumns) }

// folds reports whether the layout shows only the head of a finding.
func (l Layout) folds(f *Description) bool {
	return l.FoldMinor && !l.Verbose && f.Consequence == consequence.Minor && (l.foldsNew || !f.Fails())
}

// A section is one labelled part of a finding. Its prose may be shortened, and its fixed lines may not.
type section struct {
	label        string
	prose, fixed []string
	// weight is the section's share of the lines when there are too few.
	weight int
}

// Text renders the finding for a terminal, without the details.
func (f *Description) Text() string { return f.Render(Layout{}) }

// Render renders the finding for a terminal.
func (f *Description) Render(l Layout) string {
	if l.folds(f) {
		return f.line(l.columns()) + "\n"
	}
	return f.renderBelow(f.head(l.columns()), l)
}

// RenderSettled renders a finding that was printed as doubtful, with the evidence of the failure that settles the doubt.
func RenderSettled(f *Description, l Layout) string {
	if rank := f.Consequence.String(); rank != "" {
		return f.renderNews("is no longer doubtful, and is ranked "+rank, l)
	}
	return f.renderNews("is no longer doubtful", l)
}

// RenderWorse renders a finding that was printed with a milder rank, with the evidence of the failure that has this rank.
func RenderWorse(f *Description, l Layout) string {
	return f.renderNews("is now ranked "+f.Consequence.String(), l)
}

// renderNews is like Render, but begins with a sentence instead of a heading, so that it does not read as a further finding.
func (f *Description) renderNews(news string, l Layout) string {
	sentence := report.OneLine(fmt.Sprintf("finding %d (%s) %s: %s", f.Number, f.ID, news, f.Title))
	head := limit(wrap(sentence, l.columns(), "   "), maxTitleLines+1, l.columns())
	if l.folds(f) {
		return strings.Join(head, "\n") + "\n"
	}
	return f.renderBelow(head, l)
}

// renderBelow returns the lines of a head, followed by the sections of the finding.
func (f *Description) renderBelow(lines []string, l Layout) string {
	width := l.columns() - labelColumns
	prose := func(texts ...string) (lines []string) {
		for _, text := range texts {
			lines = append(lines, wrap(text, width, "  ")...)
		}
		return lines
	}
	extent := limit(prose(f.Lasts), maxLastsLines, width)
	if affected := f.affected(width); affected != "" && !l.Verbose { // the section Also has all fields
		extent = append(extent, affected)
	}
	cause, evidence := SplitEvidence(f)
	sections := []section{
		{label: "Trigger", prose: prose(f.trigger()...), weight: 3},
		{label: "Effect", prose: prose(f.Effect...), fixed: extent, weight: 3},
		{label: "Cause", prose: prose(cause...), fixed: f.sourceLines(width), weight: 4},
		{label: "Evidence", prose: prose(evidence...), weight: 2},
		{label: "Note", prose: prose(f.notes()...), weight: 2},
	}
	if l.Verbose {
		sections = append(sections, section{label: "Also", prose: prose(f.Also...)}, section{label: "Details", prose: prose(f.details()...)})
	}
	if f.Replay != "" {
		sections = append(sections, section{label: "Replay", fixed: []string{verbatim(f.Replay)}})
	}
	if !l.Verbose && f.Class == "" { // a race needs both of its operations and its evidence, and its texts are short already
		shorten(sections, MaxLines-len(lines), width)
	}
	for _, s := range sections {
		for _, line := range slices.Concat(s.prose, s.fixed) {
			lines = append(lines, fmt.Sprintf("%-*s%s", labelColumns, "   "+s.label, line))
			s.label = ""
		}
	}
	return strings.Join(lines, "\n") + "\n"
}

func (f *Description) details() []string {
	if f.Class != "" {
		return f.Details
	}
	return append([]string{"scenario " + f.Scenario + ", check " + f.Check}, f.Details...)
}

// tail returns the rank and the ID.
func (f *Description) tail() string {
	return strings.TrimSpace(f.standing() + "   " + textfit.Clip(report.OneLine(f.ID), minColumns/2))
}

// line is like head, but cuts the title so that one line holds everything.
func (f *Description) line(width int) string {
	room := max(width-textfit.Width(f.tail())-2, 1)
	title := textfit.Clip(report.OneLine(f.heading()), room)
	return title + strings.Repeat(" ", max(room-textfit.Width(title), 0)+2) + f.tail()
}

// head returns the title, with the rank and the ID at the right margin.
func (f *Description) head(width int) []string {
	tail := f.tail()
	room := width - textfit.Width(tail) - 2
	if room < minTitleColumns {
		return append(limit(wrap(f.heading(), width, "   "), maxTitleLines, width), textfit.Clip("   "+tail, width))
	}
	lines := limit(wrap(cmp.Or(report.OneLine(f.heading()), f.Check, "Finding"), room, "   "), maxTitleLines, room)
	if tail != "" {
		lines[0] += strings.Repeat(" ", room-textfit.Width(lines[0])+2) + tail
	}
	return lines
}

// maxCallers is how many callers follow the marked line. The details have the whole stack.
const maxCallers = 4

// sourceLines returns the excerpt, followed by the callers of its marked line.
func (f *Description) sourceLines(width int) []string {
	const lead = "called at "
	lines := f.Source.lines(width)
	for _, caller := range f.callers[:min(len(f.callers), maxCallers)] {
		for _, line := range caller.lines(width - len(lead)) {
			lines = append(lines, lead+line)
		}
	}
	return lines
}

// lines returns the position and the listing of an excerpt, which may be nil.
func (e *Excerpt) lines(width int) []string {
	if e == nil {
		return nil
	}
	position := verbatim(e.Position())
	if named := position + " in " + verbatim(e.Function); e.Function != "" && textfit.Width(named) <= width {
		position = named
	}
	lines := []string{textfit.ClipStart(position, width)}
	listing := e.listing()
	for i := max(len(listing)-2, 0); i < len(listing); i++ {
		line := listing[i]
		if start, rest := textfit.Split(line, width); rest != "" && i == len(listing)-1 { // the end of the marked line may be what matters
			if space := strings.LastIndexByte(start, ' '); space > len(start)/2 {
				start, rest = line[:space], line[space+1:]
			}
			lines, line = append(lines, start), strings.Repeat(" ", len(strconv.Itoa(e.Line))+2)+" |     "+rest
		}
		lines = append(lines, textfit.Clip(line, width))
	}
	return lines
}

// shorten cuts the prose of the sections until they have at most room lines. Each keeps its first line.
func shorten(sections []section, room, width int) {
	keep := make([]int, len(sections))
	for i, s := range sections {
		keep[i] = min(len(s.prose), 1)
		room -= keep[i] + len(s.fixed)
	}
	for ; room > 0; room-- {
		next := -1
		for i, s := range sections {
			if keep[i] < len(s.prose) && (next < 0 || keep[i]*sections[next].weight < keep[next]*s.weight) {
				next = i
			}
		}
		if next >= 0 {
			keep[next]++
		}
	}
	for i := range sections {
		sections[i].prose = limit(sections[i].prose, keep[i], width)
	}
}

// limit returns the first n lines, and marks the last of them if there are more.
func limit(lines []string, n, width int) []string {
	if len(lines) <= n {
		return lines
	}
	lines[n-1] = textfit.Clip(lines[n-1]+" "+textfit.Ellipsis, width)
	return lines[:n]
}

// Render renders the search and its findings for a terminal.
func (s *SearchSummary) Render(l Layout) string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s: %s, %d failed%s\n", report.RunTitle(s.Scenario, s.Product, s.Variant), Plural(s.Schedules, "schedule"), s.Failed, s.early())
	if l.Verbose {
		for _, line := range s.Statistics {
			fmt.Fprintf(&b, "  %s\n", line)
		}
	}
	text := report.Fit(b.String(), l.Width)
	for _, f := range slices.Concat(s.Findings, s.Inconclusive) {
		text += "\n" + f.Render(l)
	}
	return text
}

func (s *SearchSummary) early() string {
	if s.Interrupted {
		return ", ended early"
	}
	return ""
}
