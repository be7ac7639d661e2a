package report

import (
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/util/textfit"
)

// gap is the number of spaces between two columns.
const gap = 2

// A style is the parameter of an ANSI colour sequence, or empty for no colour.
type style string

const (
	plain   style = ""
	good    style = "32"
	bad     style = "31"
	alarm   style = "1;31"
	heading style = "1"
)

func (s style) paint(text string, colour bool) string {
	if s == plain || !colour || text == "" {
		return text
	}
	return "\x1b[" + string(s) + "m" + text + "\x1b[0m"
}

// A cell is one single-line entry of a grid.
type cell struct {
	text  string
	style style
}

// A grid is a table of cells in aligned columns.
type grid struct {
	rows  [][]cell
	right []bool // which columns are right-aligned
	// optional is the number of trailing columns that may be dropped on a narrow terminal.
	optional int
}

func (g *grid) add(row ...cell) { g.rows = append(g.rows, row) }

func (g *grid) widths() []int {
	var all []int
	for _, row := range g.rows {
		for i, c := range row {
			if i == len(all) {
				all = append(all, 0)
			}
			all[i] = max(all[i], textfit.Width(c.text))
		}
	}
	return all
}

// fit narrows the given columns in order, each to no less than least, until a row fits into width.
// A width of 0 means no limit.
func (g *grid) fit(width, least int, columns ...int) {
	widths := g.widths()
	over := g.over(width)
	for _, column := range columns {
		if width <= 0 || over <= 0 || column >= len(widths) || widths[column] <= least {
			continue
		}
		narrow := max(widths[column]-over, least)
		over -= widths[column] - narrow
		for _, row := range g.rows {
			row[column].text = textfit.ClipMiddle(row[column].text, narrow)
		}
	}
}

// over returns by how many characters a row exceeds width.
func (g *grid) over(width int) int {
	over := -width - gap
	for _, w := range g.widths() {
		over += w + gap
	}
	return over
}

// drop removes optional columns from the end until the rows fit into width.
func (g *grid) drop(width int) {
	for ; width > 0 && g.optional > 0 && g.over(width) > 0; g.optional-- {
		for i, row := range g.rows {
			g.rows[i] = row[:len(row)-1]
		}
	}
}

// lines returns the rows as text, without trailing spaces.
func (g *grid) lines(colour bool) []string {
	widths := g.widths()
	all := make([]string, 0, len(g.rows))
	for _, row := range g.rows {
		var b strings.Builder
		pending := 0 // padding that is written only if more text follows on the line
		for i, c := range row {
			before, after := 0, widths[i]-textfit.Width(c.text)
			if i < len(g.right) && g.right[i] {
				before, after = after, 0
			}
			pending += before
			if c.text != "" {
				b.WriteString(strings.Repeat(" ", pending))
				b.WriteString(c.style.paint(c.text, colour))
				pending = 0
			}
			pending += after + gap
		}
		all = append(all, b.String())
	}
	return all
}
