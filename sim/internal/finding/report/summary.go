package report

import (
	"fmt"
	"io"
	"slices"
	"strings"
)

// maxMatrixRows is the largest number of scenarios for which Summary prints the matrix. For more it
// prints only counts.
const maxMatrixRows = 12

// Summary writes the results for a terminal, in this order: the details of unexpected runs; the
// matrix and a description of each variant; the expected failures, if nothing is unexpected; and
// the totals.
func Summary(w io.Writer, rs []Result, o TableOptions) error {
	p := &printer{options: o}
	p.explain(rs, o)
	p.line("")
	few := true
	for _, b := range Blocks(rs) {
		if len(b.Rows) > maxMatrixRows {
			few = false
		} else {
			for _, variants := range b.chunks(o.Width) {
				p.grid(b.grid(variants), o)
				p.line("")
			}
		}
		p.variants(b)
	}
	if few && allAsExpected(rs) {
		p.expectedFailures(rs)
	}
	p.summary(rs)
	return p.flush(w)
}

// variants describes each variant. If there are too many scenarios for a matrix, it adds the
// variant's counts.
func (p *printer) variants(b *Block) {
	many := len(b.Rows) > maxMatrixRows
	if many {
		p.line(fmt.Sprintf("%s, %d scenarios", OneLine(b.Heading), len(b.Rows)))
	}
	g := &grid{}
	for _, v := range b.Variants {
		row := []cell{{text: "  " + OneLine(v)}}
		if many {
			row = append(row, b.passes(v)...)
		}
		g.add(append(row, cell{text: OneLine(b.about[v])})...)
	}
	if many || slices.ContainsFunc(b.Variants, func(v string) bool { return b.about[v] != "" }) {
		p.prose(g)
		p.line("")
	}
}

// passes returns cells with a variant's numbers of passes, expected failures and unexpected
// results.
func (b *Block) passes(variant string) []cell {
	red, unexpectedCount, unexpectedCell := 0, 0, cell{}
	for _, row := range b.Rows {
		if c := row.cells[variant]; c.Unexpected {
			unexpectedCount++
		} else if c.Red {
			red++
		}
	}
	if unexpectedCount > 0 {
		unexpectedCell = cell{fmt.Sprintf("%d %s", unexpectedCount, unexpected), alarm}
	}
	return []cell{
		{text: fmt.Sprintf("passes %d", len(b.Rows)-red-unexpectedCount)},
		{text: fmt.Sprintf("fails %d as expected", red)}, unexpectedCell,
	}
}

// expectedFailures lists the scenarios that some variant fails as expected, and shows the details
// of the last one.
func (p *printer) expectedFailures(rs []Result) {
	g, example := &grid{}, Result{}
	for _, r := range rs {
		if !r.Green() && r.AsExpected() && keyOf(r) != keyOf(example) {
			example = r
			g.add(cell{text: "  " + OneLine(r.Scenario)}, cell{text: Title(r.Description)})
		}
	}
	if len(g.rows) > 0 {
		p.line("Expected failures:")
		p.prose(g)
		p.line("")
		p.details(example)
		p.line("")
	}
}

// Title returns the first sentence of a description.
func Title(description string) string {
	text := OneLine(description)
	if first, _, more := strings.Cut(text, ". "); more {
		return first + "."
	}
	return text
}
