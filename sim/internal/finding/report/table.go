package report

import (
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/util/textfit"
)

// TableOptions control the appearance of a table or matrix.
type TableOptions struct {
	Width   int  // the terminal's width in columns; 0 means no limit
	Colour  bool // use ANSI colours
	Verbose bool // also show the messages of expected failures
	Quiet   bool // show only the rows of unexpected results
}

// On a narrow terminal, name columns shrink to minColumnWidth. If the table still does not fit
// without its optional columns, they shrink to tightColumnWidth.
const (
	minColumnWidth   = 12
	tightColumnWidth = 6
)

// unexpected marks an unexpected result. It is in capitals so that it is easy to find in a long
// log.
const unexpected = "UNEXPECTED"

// untested stands in place of the verdict of a run with Result.IsUntested.
const untested = "untested"

// Table writes a line for each result, then the details of unexpected results, then the totals.
func Table(w io.Writer, rs []Result, o TableOptions) error {
	p := &printer{options: o}
	rows := rs
	if o.Quiet {
		rows = slices.DeleteFunc(slices.Clone(rs), Result.AsExpected)
	}
	p.grid(resultGrid(rows), o)
	p.explain(rs, o)
	if len(rows) > 0 {
		p.line("")
	}
	p.summary(rs)
	return p.flush(w)
}

func resultGrid(rs []Result) *grid {
	g := &grid{right: []bool{false, false, false, false, true, true}, optional: 2}
	if len(rs) > 0 {
		variant := "VARIANT"
		if !slices.ContainsFunc(rs, func(r Result) bool { return r.Product == "" }) {
			variant = "PATCHES"
		}
		g.add(headings("SCENARIO", variant, "VERDICT", "OUTCOME", "VIRTUAL", "STEPS")...)
	}
	for _, r := range rs {
		g.add(
			cell{text: OneLine(r.Scenario)},
			cell{text: OneLine(r.Variant)},
			verdictCell(r),
			outcomeCell(r),
			cell{text: virtual(r.VirtualSeconds)},
			cell{text: strconv.Itoa(r.Steps)},
		)
	}
	return g
}

// List writes rows of text in columns, with the first row as the heading. The last column is
// truncated at the terminal's width.
func List(w io.Writer, rows [][]string, o TableOptions) error {
	p := &printer{options: o}
	g := &grid{}
	for i, row := range rows {
		line := headings(row...)
		for j := range line {
			if line[j].text = OneLine(line[j].text); i > 0 {
				line[j].style = plain
			}
		}
		g.add(line...)
	}
	p.prose(g)
	return p.flush(w)
}

func headings(texts ...string) []cell {
	all := make([]cell, len(texts))
	for i, text := range texts {
		all[i] = cell{text, heading}
	}
	return all
}

func verdictCell(r Result) cell {
	switch {
	case r.Status == Nondeterministic || r.Status == Hung:
		return cell{r.Status, alarm}
	case r.IsUntested:
		return cell{untested, alarm}
	case r.Verdict == Pass:
		return cell{r.Verdict, good}
	}
	return cell{OneLine(r.Verdict), bad}
}

func outcomeCell(r Result) cell {
	if r.AsExpected() {
		return cell{text: "expected"}
	}
	return cell{unexpected, alarm}
}

// virtual formats a virtual time to the millisecond, as in 1m1.002s.
func virtual(seconds float64) string {
	return time.Duration(seconds * float64(time.Second)).Round(time.Millisecond).String()
}

// A printer buffers lines, so that the output is written at once.
type printer struct {
	options TableOptions
	b       strings.Builder
}

func (p *printer) line(text string) {
	p.b.WriteString(text)
	p.b.WriteByte('\n')
}

func (p *printer) grid(g *grid, o TableOptions) {
	g.fit(o.Width, minColumnWidth, 0, 1)
	g.drop(o.Width)
	g.fit(o.Width, tightColumnWidth, 0, 1)
	for _, line := range g.lines(o.Colour) {
		p.line(line)
	}
}

// prose writes a grid whose last column holds sentences, and truncates them to fit.
func (p *printer) prose(g *grid) {
	if over := g.over(p.options.Width); p.options.Width > 0 && over > 0 {
		widths := g.widths()
		room := max(widths[len(widths)-1]-over, minColumnWidth)
		for _, row := range g.rows {
			last := &row[len(row)-1]
			last.text = textfit.Clip(last.text, room)
		}
	}
	for _, line := range g.lines(p.options.Colour) {
		p.line(line)
	}
}

// block writes an indented, wrapped text. Lines after the first are indented further.
func (p *printer) block(indent int, text string) {
	width := 0
	if p.options.Width > 0 {
		width = max(p.options.Width-indent-2, minColumnWidth)
	}
	for i, line := range Wrap(text, width) {
		if i == 1 {
			indent += 2
		}
		if line != "" {
			line = strings.Repeat(" ", indent) + line
		}
		if rest, ok := strings.CutPrefix(line, unexpected); ok {
			line = alarm.paint(unexpected, p.options.Colour) + rest
		}
		p.line(line)
	}
}

// remarks writes each distinct remark once.
func (p *printer) remarks(rs []Result) {
	printed := map[string]bool{"": true}
	for _, r := range rs {
		for _, remark := range []string{r.Remark, r.Cast} {
			if !printed[remark] {
				printed[remark] = true
				p.block(0, remark)
			}
		}
	}
}

func (p *printer) summary(rs []Result) {
	p.remarks(rs)
	for _, line := range warningLines(warningsOfExpected(rs)) {
		p.block(0, line)
	}
	unexpectedCount := countUnexpected(rs)
	s := good
	if unexpectedCount > 0 {
		s = alarm
	}
	text := fmt.Sprintf("%d %s: %d as expected, %d unexpected", len(rs), runOrRuns(len(rs)), len(rs)-unexpectedCount, unexpectedCount)
	p.line(s.paint(text, p.options.Colour) + warningCount(rs))
}

func (p *printer) flush(w io.Writer) error {
	_, err := io.WriteString(w, strings.TrimLeft(p.b.String(), "\n"))
	return err
}
