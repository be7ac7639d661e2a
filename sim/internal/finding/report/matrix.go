package report

import (
	"bytes"
	"cmp"
	"encoding/json"
	"io"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/util/textfit"
)

// A Block is the part of the result matrix (scenarios by variants) for one controller. Its columns
// are that controller's variants.
type Block struct {
	Controller string
	// Heading is the name of the controller's product, or else Controller.
	Heading  string
	Variants []string
	Rows     []*Row
	about    map[string]string // the description of each variant
}

// A Row holds the results of one scenario. Scenarios with the same name in different files get
// separate rows.
type Row struct {
	Scenario, Path, Title string
	first                 int      // the index of the row's first result
	variants              []string // the row's variants, in the order of the results
	cells                 map[string]Cell
}

// A Cell summarizes all runs of one scenario with one variant.
type Cell struct {
	Ran        bool
	Run        int // the index of the worst result: an unexpected one, else a failed one
	Red        bool
	Unexpected bool
	value      string // shown instead of "red" or "green", if set
}

func (c Cell) String() string {
	if c.value != "" {
		return c.value
	}
	if c.Red {
		return "red"
	}
	return "green"
}

type rowKey struct{ controller, scenario, path string }

func keyOf(r Result) rowKey { return rowKey{r.Controller, r.Scenario, r.Path} }

// Blocks groups results into the blocks of the matrix, in the order of the results.
func Blocks(rs []Result) []*Block {
	var blocks []*Block
	rowOf := map[rowKey]*Row{}
	for i, r := range rs {
		at := slices.IndexFunc(blocks, func(b *Block) bool { return b.Controller == r.Controller })
		if at < 0 {
			at = len(blocks)
			blocks = append(blocks, &Block{Controller: r.Controller, Heading: cmp.Or(r.Product, r.Controller), about: map[string]string{}})
		}
		b, row := blocks[at], rowOf[keyOf(r)]
		if row == nil {
			row = &Row{Scenario: r.Scenario, Path: r.Path, Title: Title(r.Description), first: i, cells: map[string]Cell{}}
			rowOf[keyOf(r)] = row
			b.Rows = append(b.Rows, row)
		}
		row.add(i, r)
		if !slices.Contains(b.Variants, r.Variant) {
			b.Variants = append(b.Variants, r.Variant)
		}
		b.about[r.Variant] = r.About
	}
	return blocks
}

// Cells returns the cells of a row, in the order of the block's variants.
func (b *Block) Cells(row *Row) []Cell {
	cells := make([]Cell, len(b.Variants))
	for i, v := range b.Variants {
		cells[i] = row.cells[v]
	}
	return cells
}

// add merges result number i into its cell. A cell is green (passing) only if all its runs pass.
func (row *Row) add(i int, r Result) {
	c := row.cells[r.Variant]
	if !c.Ran {
		row.variants = append(row.variants, r.Variant)
	}
	red, unexpected := !r.Green(), !r.AsExpected()
	if !c.Ran || unexpected && !c.Unexpected || red && !c.Red && !c.Unexpected {
		c.Run = i
	}
	c.Ran, c.Red, c.Unexpected, c.value = true, c.Red || red, c.Unexpected || unexpected, OneLine(r.Value)
	switch {
	case c.value != "":
	case r.Status == Hung || r.Status == Nondeterministic:
		c.value = "no verdict"
	case r.IsUntested:
		c.value = untested
	}
	row.cells[r.Variant] = c
}

// Matrix writes a row for each scenario and a column for each variant. A cell is green if all
// checks passed and red otherwise; "!" marks an unexpected verdict. Each controller has its own
// block, and a block that is too wide continues below. With o.Quiet, only rows with an unexpected
// cell are written.
func Matrix(w io.Writer, rs []Result, o TableOptions) error {
	p := &printer{options: o}
	shown := rs
	if o.Quiet {
		shown = inUnexpectedRows(rs)
	}
	for _, b := range Blocks(shown) {
		for _, variants := range b.chunks(o.Width) {
			p.grid(b.grid(variants), o)
			p.line("")
		}
	}
	if !allAsExpected(rs) {
		p.line("! marks a verdict that differs from the expected one")
	}
	for _, line := range warningLines(warningsOfUnexpected(rs)) { // a matrix has no details that would show them
		p.block(0, line)
	}
	p.summary(rs)
	return p.flush(w)
}

// inUnexpectedRows returns the results of the rows that have an unexpected cell.
func inUnexpectedRows(rs []Result) []Result {
	hasUnexpected := map[rowKey]bool{}
	for _, r := range rs {
		if !r.AsExpected() {
			hasUnexpected[keyOf(r)] = true
		}
	}
	return slices.DeleteFunc(slices.Clone(rs), func(r Result) bool { return !hasUnexpected[keyOf(r)] })
}

// chunks splits the variants into groups that fit into width next to the scenario names.
func (b *Block) chunks(width int) [][]string {
	names := textfit.Width(OneLine(b.Heading))
	for _, row := range b.Rows {
		names = max(names, textfit.Width(OneLine(row.Scenario)))
	}
	names = min(names, max(width/2, minColumnWidth))
	var all [][]string
	used := 0
	for _, v := range b.Variants {
		wide := max(textfit.Width(OneLine(v)), len("green!")) + gap
		if len(all) == 0 || width > 0 && used+wide > width {
			all = append(all, nil)
			used = names
		}
		all[len(all)-1] = append(all[len(all)-1], v)
		used += wide
	}
	return all
}

func (b *Block) grid(variants []string) *grid {
	g := &grid{}
	top := headings(OneLine(b.Heading))
	for _, v := range variants {
		top = append(top, cell{OneLine(v), heading})
	}
	g.add(top...)
	for _, row := range b.Rows {
		line := []cell{{text: OneLine(row.Scenario)}}
		for _, v := range variants {
			line = append(line, row.cell(v))
		}
		g.add(line...)
	}
	return g
}

func (row *Row) cell(variant string) cell {
	c := row.cells[variant]
	switch {
	case !c.Ran:
		return cell{text: "-"}
	case c.Unexpected:
		return cell{c.String() + "!", alarm}
	case c.Red:
		return cell{c.String(), bad}
	}
	return cell{c.String(), good}
}

// MatrixJSON writes the matrix as JSON, with the cells in the order of the variants.
func MatrixJSON(w io.Writer, rs []Result) error {
	type jsonRow struct {
		Scenario string `json:"scenario"`
		Cells    *Row   `json:"cells"`
	}
	report := struct {
		OK   bool      `json:"ok"`
		Rows []jsonRow `json:"rows"`
	}{allAsExpected(rs), []jsonRow{}}
	var rows []*Row
	for _, b := range Blocks(rs) {
		rows = append(rows, b.Rows...)
	}
	slices.SortFunc(rows, func(a, b *Row) int { return a.first - b.first })
	for _, row := range rows {
		report.Rows = append(report.Rows, jsonRow{row.Scenario, row})
	}
	return WriteJSON(w, report)
}

// MarshalJSON encodes the cells as an object whose keys are in the order of the variants.
func (row *Row) MarshalJSON() ([]byte, error) {
	var b bytes.Buffer
	for i, v := range row.variants {
		key, err := json.Marshal(v)
		if err != nil {
			return nil, err
		}
		if i > 0 {
			b.WriteByte(',')
		}
		b.Write(key)
		text, err := json.Marshal(row.cells[v].String())
		if err != nil {
			return nil, err
		}
		b.WriteByte(':')
		b.Write(text)
	}
	return append(append([]byte{'{'}, b.Bytes()...), '}'), nil
}
