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
	"strings"

	"github.com/vmreplay/vmreplay/sim/lockstep"
)

// Traced is a Go file whose functions say that they run, where a run wants to know it, and whose
// branches say that they are taken. path is how places call the file, and from where lockstep is
// imported. Nothing moves to another line. Files that are generated, or that do not compile,
// stay as they are.
func Traced(text []byte, path, from string) []byte {
	t := &tracing{files: token.NewFileSet(), path: path, added: map[token.Pos]string{}}
	file, err := parser.ParseFile(t.files, path, text, parser.SkipObjectResolution|parser.ParseComments)
	if err != nil || ast.IsGenerated(file) {
		return text
	}
	for _, decl := range file.Decls {
		t.function = "init"
		ast.Inspect(decl, t.visit)
	}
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

// A tracing collects what is added to a file.
type tracing struct {
	files    *token.FileSet
	path     string
	function string // that the closures are in
	added    map[token.Pos]string
}

func (t *tracing) visit(node ast.Node) bool {
	switch n := node.(type) {
	case *ast.FuncDecl:
		if t.function = FunctionName(n); n.Body != nil {
			t.begins(n.Body)
		}
	case *ast.FuncLit:
		t.begins(n.Body)
	case *ast.IfStmt:
		t.branches(n.Body.Lbrace)
		if otherwise, ok := n.Else.(*ast.BlockStmt); ok {
			t.branches(otherwise.Lbrace)
		}
	case *ast.CaseClause:
		t.branches(n.Colon)
	case *ast.CommClause:
		t.branches(n.Colon)
	}
	return true
}

func (t *tracing) begins(body *ast.BlockStmt) {
	place := fmt.Sprintf("%s:%d %s", t.path, t.files.Position(body.Lbrace).Line, t.function)
	t.branches(body.Lbrace)
	t.added[body.Lbrace+1] += fmt.Sprintf(" if vmreplay_traced.Traced.Load() { vmreplay_traced.Ran(%q) };", place)
}

// branches numbers the block behind a brace or a colon by its place, which is the same in each build.
func (t *tracing) branches(at token.Pos) {
	number := crc32.ChecksumIEEE([]byte(t.files.Position(at).String())) % lockstep.Branches
	t.added[at+1] = fmt.Sprintf(" vmreplay_traced.Take(%d);", number)
}

// FunctionName is how the runtime calls a function.
func FunctionName(f *ast.FuncDecl) string {
	if f.Recv == nil {
		return f.Name.Name
	}
	of, format := f.Recv.List[0].Type, "%s.%s"
	if pointer, ok := of.(*ast.StarExpr); ok {
		of, format = pointer.X, "(*%s).%s"
	}
	switch generic := of.(type) {
	case *ast.IndexExpr:
		of = generic.X
	case *ast.IndexListExpr:
		of = generic.X
	}
	return fmt.Sprintf(format, of, f.Name.Name)
}

// sources are the files of the controller's own module that its package is built from.
func (t *Tree) sources() ([]string, error) {
	const own = `{{if .Module}}{{if .Module.Main}}{{range .GoFiles}}{{$.Dir}}/{{.}}{{"\n"}}{{end}}{{end}}{{end}}`
	out, err := t.run(append(append([]string{"list", "-e", "-deps", "-f", own}, t.buildFlags()...), ".")...)
	return strings.FieldsFunc(string(out), func(r rune) bool { return r == '\n' }), err
}

// trace puts the tree's files in their place as Traced has them, with their patches.
func (b *builder) trace(replace, names map[string]string, put func(path string, content []byte, name string) error) error {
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
		if from == "" { // a patch deletes it
			continue
		}
		text, err := os.ReadFile(from)
		if err != nil {
			return err
		}
		if err := put(path, Traced(text, filepath.ToSlash(place), lentPath(lockstepPath, b.module.path)), name); err != nil {
			return err
		}
	}
	return nil
}
