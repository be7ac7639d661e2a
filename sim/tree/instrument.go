package tree

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"hash/crc32"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"

	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
	"github.com/vmreplay/vmreplay/sim/lockstep"
)

// Traced instruments a Go file so that it records the branches that it takes, the statements that it
// executes and, in runs that ask for it, the functions that it enters. path is the file's name in
// recorded locations, and from is lockstep's import path. Line numbers do not change. Generated files
// and files that do not parse are returned unchanged.
func Traced(text []byte, path, from string) []byte {
	t := &instrumenter{files: token.NewFileSet(), path: path, added: map[token.Pos]string{}}
	file, err := parser.ParseFile(t.files, path, text, parser.SkipObjectResolution|parser.ParseComments)
	if err != nil || ast.IsGenerated(file) {
		return text
	}
	for _, decl := range file.Decls {
		t.function = "init"
		ast.Inspect(decl, t.visit)
	}
	t.countBlocks(source.SplitBlocks(t.files, file, text), source.FirstBlockID(path, text))
	markPath(t.added, t.files, file, text, path)
	if len(t.added) == 0 {
		return text
	}
	t.added[file.Name.End()] = "; import vmreplay_traced " + strconv.Quote(from)
	var out []byte
	written := 0
	for _, at := range slices.Sorted(maps.Keys(t.added)) {
		offset := t.files.PositionFor(at, false).Offset
		out = append(append(out, text[written:offset]...), t.added[at]...)
		written = offset
	}
	return append(out, text[written:]...)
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
		if t.function = FunctionName(n); n.Body != nil {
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
	number := crc32.ChecksumIEEE([]byte(t.files.Position(at).String())) % lockstep.Branches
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

// FunctionName returns a function's name as stack traces show it.
func FunctionName(f *ast.FuncDecl) string { return source.FunctionName(f) }

// A SourceFile is a Go file of the controller's own module.
type SourceFile struct {
	// Path is absolute. Name is the path that Traced gets: relative to the module, with forward slashes.
	Path, Name string
	// Package is the import path of the file's package.
	Package string
}

// SourceFiles returns the files of the controller's own module that its package is built from.
func (t *Tree) SourceFiles() ([]SourceFile, error) {
	if err := t.check(); err != nil {
		return nil, err
	}
	return t.listSources()
}

func (t *Tree) listSources() (files []SourceFile, _ error) {
	if t.isBundled() {
		return t.bundledSources()
	}
	packages, err := t.listPackages([]string{"-e"}, nil)
	if err != nil {
		return nil, err
	}
	module := t.moduleDir()
	for i := range packages {
		p := &packages[i]
		for _, file := range p.GoFiles {
			if path := filepath.Join(p.Dir, file); p.Module != nil && p.Module.Main && source.IsCode(path) {
				name, err := filepath.Rel(module, path)
				if err != nil {
					return nil, err
				}
				files = append(files, SourceFile{Path: path, Name: filepath.ToSlash(name), Package: p.ImportPath})
			}
		}
	}
	return files, nil
}

// sources returns the paths of the tree's SourceFiles.
func (t *Tree) sources() (paths []string, _ error) {
	files, err := t.listSources()
	for _, f := range files {
		paths = append(paths, f.Path)
	}
	return paths, err
}

// instrument adds instrumented copies of the tree's files, with their patches applied, to the
// overlay.
func (b *builder) instrument(replace, names map[string]string, put func(path string, content []byte, name string) error) error {
	sources, err := b.sources()
	if err != nil {
		return err
	}
	for _, path := range sources {
		place, err := filepath.Rel(b.module.dir, path)
		if err != nil {
			return err
		}
		from, name := path, place
		if patched, there := replace[path]; there {
			from, name = patched, names[filepath.Base(patched)]
		}
		if from == "" { // deleted by a patch
			continue
		}
		text, err := os.ReadFile(from)
		if err != nil {
			return err
		}
		if err := put(path, Traced(text, filepath.ToSlash(place), injectedPath(lockstepPath, b.module.path)), name); err != nil {
			return err
		}
	}
	return nil
}
