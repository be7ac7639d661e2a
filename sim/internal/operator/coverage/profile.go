package coverage

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
)

// A CoverTool returns the output of "go tool cover -mode=set" for the text of a Go file.
type CoverTool func(text []byte) ([]byte, error)

// Profile is ProfileWith the report's own blocks.
func (r *Measurement) Profile() []byte {
	text, _ := r.ProfileWith(nil) // only a tool can fail
	return text
}

// ProfileWith returns the coverage of all blocks, reachable or not, in the format of go test -coverprofile. Each
// version of Go delimits blocks in its own way, and profiles merge only if their blocks are equal, so tool chooses
// them. If tool is nil, they are the report's own.
func (r *Measurement) ProfileWith(tool CoverTool) ([]byte, error) {
	text := []byte("mode: set\n")
	for _, f := range r.Files {
		blocks := f.Blocks
		if tool != nil && len(blocks) > 0 {
			annotated, err := tool(f.Text)
			if err == nil {
				blocks, err = f.blocksOf(annotated)
			}
			if err != nil {
				return nil, fmt.Errorf("%s: %w", f.Path, err)
			}
		}
		for _, b := range blocks {
			ran := 0
			if b.Covered {
				ran = 1
			}
			text = fmt.Appendf(text, "%s:%d.%d,%d.%d %d %d\n", f.ImportPath, b.StartLine, b.StartColumn, b.EndLine, b.EndColumn, b.Statements, ran)
		}
	}
	return text, nil
}

// These match the tables that go tool cover appends to a file, and their rows.
var (
	coverTables  = regexp.MustCompile(`(?s)^.*\tPos: [^\n]*(\n.*)\tNumStmt: [^\n]*(\n.*)$`)
	positionRow  = regexp.MustCompile(`\n\t\t(\d+), (\d+), (0x[0-9a-f]+),`) // the first line, the last line, and both columns
	statementRow = regexp.MustCompile(`\n\t\t(\d+),`)
)

// blocksOf returns the blocks that go tool cover lists for the file. Each is a part of one of the file's own
// blocks, and has its coverage.
func (f *CoveredFile) blocksOf(annotated []byte) (all []CoveredBlock, _ error) {
	var positions, statements [][]string
	if tables := coverTables.FindStringSubmatch(string(annotated)); tables != nil {
		positions, statements = positionRow.FindAllStringSubmatch(tables[1], -1), statementRow.FindAllStringSubmatch(tables[2], -1)
	}
	if len(positions) == 0 || len(positions) != len(statements) {
		return nil, fmt.Errorf("expected a table of blocks from go tool cover, found %d positions and %d counts", len(positions), len(statements))
	}
	number := func(digits string) int {
		n, _ := strconv.ParseInt(digits, 0, 0) // the patterns match only numbers
		return int(n)
	}
	for i, row := range positions {
		columns := number(row[3])
		b := CoveredBlock{StartLine: number(row[1]), StartColumn: columns & 0xffff, EndLine: number(row[2]), EndColumn: columns >> 16, Statements: number(statements[i][1])}
		own, startsThere := slices.BinarySearchFunc(f.Blocks, b, func(a, b CoveredBlock) int {
			return cmp.Or(cmp.Compare(a.StartLine, b.StartLine), cmp.Compare(a.StartColumn, b.StartColumn))
		})
		if !startsThere {
			own--
		}
		b.Covered = own >= 0 && f.Blocks[own].Covered
		all = append(all, b)
	}
	return all, nil
}
