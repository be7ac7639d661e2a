// Package instrument makes the user's Go files record which of their code runs.
package instrument

import (
	"fmt"
	"go/ast"
	"go/token"
	"hash/crc32"
	"maps"
	"slices"
	"strconv"

	"github.com/vmreplay/vmreplay/sim/internal/agent/tracing"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
	"github.com/vmreplay/vmreplay/sim/internal/util/goparse"
)

// Traced instruments a Go file so that it records the branches that it takes, the statements that it
// executes and, in runs that ask for it, the functions that it enters. path is the file's name in
// recorded locations, and from is the import path of package tracing. Line numbers do not change. Generated files
// and files that do not parse are returned unchanged.
func Traced(text []byte, path, from string) []byte {
	traced, _ := TracedWith(text, path, from, Insertions{}) // coverage.Load lists a file that does not parse
	return traced
}

// Insertions are further statements for a file.
type Insertions struct {
	// Statements holds code without line breaks, by its offset in the file.
	Statements map[int]string
	// Import is the path of the package that the statements use.
	Import string
	// After, if set, is the path of a package that is initialized before the file's. The order of the program's own
	// packages, which a run can observe, then does not depend on what package tracing happens to import.
	After string
}

// TracedWith is Traced, and also inserts some statements. If the file does not parse, it returns the error beside the text.
func TracedWith(text []byte, path, from string, more Insertions) ([]byte, error) {
	t := &instrumenter{files: token.NewFileSet(), path: path, added: map[token.Pos]string{}}
	file, err := goparse.WithComments(t.files, path, text)
	if err != nil || ast.IsGenerated(file) {
		return text, err
	}
	for _, decl := range file.Decls {
		t.function = "init"
		ast.Inspect(decl, t.visit)
	}
	t.countBlocks(source.SplitBlocks(t.files, file, text), source.FirstBlockID(path, text))
	markPath(t.added, t.files, file, text, path)
	if len(t.added) == 0 {
		return text, nil
	}
	t.added[file.Name.End()] = "; import vmreplay_traced " + strconv.Quote(from)
	if more.After != "" {
		t.added[file.Name.End()] += "; import _ " + strconv.Quote(more.After)
	}
	if len(more.Statements) > 0 {
		t.added[file.Name.End()] += "; import " + strconv.Quote(more.Import)
	}
	for offset, statement := range more.Statements {
		t.added[file.FileStart+token.Pos(offset)] += statement
	}
	var out []byte
	written := 0
	for _, at := range slices.Sorted(maps.Keys(t.added)) {
		offset := t.files.PositionFor(at, false).Offset
		out = append(out, text[written:offset]...)
		out = append(out, t.added[at]...)
		written = offset
	}
	return append(out, text[written:]...), nil
}

// An instrumenter collects the code to insert into a file.
type instrumenter struct {
	files    *token.FileSet
	path     string
	function string // the enclosing declaration, which also names its closures
	added    map[token.Pos]string
}

func (t *instrumenter) visit(node ast.Node) bool {
	switch n := node.(type) {
	case *ast.FuncDecl:
		t.function = source.FunctionName(n)
		if n.Body != nil {
			t.markFunction(n.Body)
		}
	case *ast.FuncLit:
		t.markFunction(n.Body)
	case *ast.IfStmt:
		t.markBranch(n.Body.Lbrace)
		if otherwise, ok := n.Else.(*ast.BlockStmt); ok {
			t.markBranch(otherwise.Lbrace)
		}
	case *ast.CaseClause:
		t.markBranch(n.Colon)
	case *ast.CommClause:
		t.markBranch(n.Colon)
	}
	return true
}

func (t *instrumenter) markFunction(body *ast.BlockStmt) {
	place := fmt.Sprintf("%s:%d %s", t.path, t.files.Position(body.Lbrace).Line, t.function)
	t.markBranch(body.Lbrace)
	t.added[body.Lbrace+1] += fmt.Sprintf(" if vmreplay_traced.Traced.Load() { vmreplay_traced.Ran(%q) };", place)
}

// markBranch instruments the block after a brace or colon. Its ID is a hash of its position, so it
// is the same in every build.
func (t *instrumenter) markBranch(at token.Pos) {
	number := crc32.ChecksumIEEE([]byte(t.files.Position(at).String())) % tracing.Branches
	t.added[at+1] = fmt.Sprintf(" vmreplay_traced.Take(%d);", number)
}

// countBlocks adds a counter to each block. It comes after the marks, which replace what is at their position.
func (t *instrumenter) countBlocks(blocks []source.Block, id uint64) {
	for i, b := range blocks {
		if chained := b.ElseIf(); chained != nil {
			t.added[b.Counter] += " {"
			t.added[chained.End()] += "}"
		}
		t.added[b.Counter] += fmt.Sprintf(" vmreplay_traced.Count(%#x);", id+uint64(i))
	}
}

// markPath appends to added the code that records the waypoints of a file. text is its source, and path
// its name in recorded locations.
func markPath(added map[token.Pos]string, files *token.FileSet, file *ast.File, text []byte, path string) {
	for _, w := range source.Waypoints(files, file, text, path) {
		added[w.At] += fmt.Sprintf(" if vmreplay_traced.Traced.Load() { vmreplay_traced.Ran(%q) };", w.Encode())
	}
}
