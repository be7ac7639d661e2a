package replies

import (
	"fmt"
	"go/ast"
	"go/token"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine/callstack"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// A Proposer derives replies from an operator's repository. It parses files when it needs them.
type Proposer struct {
	dir    string // absolute
	locate func(importPath string) string

	code, tests, fixtures []string                  // the paths of Go files, Go test files and the JSON files of tests
	packages              map[string][]*source.File // caches packageIn
	located               map[string]string         // caches locate
}

// A site is a function, and the line of a call in it, or 0.
type site struct {
	file *source.File
	*ast.FuncDecl
	line int
}

// maxFileSize excludes generated files and data sets.
const maxFileSize = 512 << 10

// testFolders are the names of the folders whose Go files count as tests, and whose JSON files as their fixtures.
var testFolders = []string{"test", "tests", "e2e", "testdata", "fixtures"}

// Open lists the files of the repository in dir. locate returns the folder of an imported package, or "".
func Open(dir string, locate func(importPath string) string) *Proposer {
	dir = userfile.Absolute(dir)
	s := &Proposer{dir: dir, locate: locate, packages: map[string][]*source.File{}, located: map[string]string{}}
	paths, _ := source.List(dir, nil) // a folder that cannot be read gives no proposal
	for _, name := range paths {
		folders := strings.Split(path.Dir(s.relative(name)), "/")
		ofTests := slices.ContainsFunc(folders, func(folder string) bool { return slices.Contains(testFolders, folder) })
		switch info, err := os.Lstat(name); {
		case err != nil || !info.Mode().IsRegular() || info.Size() > maxFileSize:
		case source.IsCode(name) && !ofTests:
			s.code = append(s.code, name)
		case strings.HasSuffix(name, ".go"):
			s.tests = append(s.tests, name)
		case strings.HasSuffix(name, ".json") && ofTests:
			s.fixtures = append(s.fixtures, name)
		}
	}
	return s
}

func (s *Proposer) relative(name string) string {
	if rel, err := filepath.Rel(s.dir, name); err == nil && filepath.IsLocal(rel) {
		return filepath.ToSlash(rel)
	}
	return filepath.Base(name)
}

// place returns the file and line of a node, for messages.
func (s *Proposer) place(n ast.Node) string {
	return fmt.Sprintf("%s:%d", s.relative(source.PathOf(n.Pos())), source.Line(n.Pos()))
}

// containing returns the files without syntax errors that contain any of the words.
func containing(paths, words []string) []*source.File {
	return source.Valid(source.Containing(paths, words...))
}

// packageIn returns the files of the package in a folder, without its tests and generated files.
func (s *Proposer) packageIn(dir string) []*source.File {
	if _, known := s.packages[dir]; !known {
		paths := slices.DeleteFunc(source.Package(dir), func(name string) bool { return strings.HasPrefix(filepath.Base(name), "zz_") })
		s.packages[dir] = source.Valid(source.Read(paths...))
	}
	return s.packages[dir]
}

// lookup returns the files of the package that a name belongs to, and the name without its qualifier.
func (s *Proposer) lookup(f *source.File, name ast.Expr) ([]*source.File, string) {
	if plain, ok := name.(*ast.Ident); ok {
		return s.packageIn(filepath.Dir(f.Path)), plain.Name
	}
	qualified, ok := name.(*ast.SelectorExpr)
	if !ok {
		return nil, ""
	}
	imported := f.ImportOf(source.Name(qualified.X))
	if !strings.Contains(imported, "/") { // the qualifier is a variable, or a package such as "time"
		return nil, ""
	}
	if _, known := s.located[imported]; !known {
		s.located[imported] = s.locate(imported)
	}
	return s.packageIn(s.located[imported]), qualified.Sel.Name
}

// text returns the value of a string literal or of a string constant, or "".
func (s *Proposer) text(f *source.File, e ast.Expr) string {
	files, name := s.lookup(f, e)
	for _, spec := range constants(files) {
		if i := slices.IndexFunc(spec.Names, func(n *ast.Ident) bool { return n.Name == name }); i >= 0 && i < len(spec.Values) {
			return source.StringOf(spec.Values[i])
		}
	}
	return source.StringOf(e)
}

func constants(files []*source.File) (all []*ast.ValueSpec) {
	for _, f := range files {
		for _, d := range f.Decls {
			all = append(all, source.Specs[*ast.ValueSpec](d, token.CONST)...)
		}
	}
	return all
}

func functions(files ...*source.File) (all []site) {
	for _, f := range files {
		for _, function := range f.Functions() {
			all = append(all, site{file: f, FuncDecl: function})
		}
	}
	return all
}

// maxSites limits how many functions each step of a search through the source adds.
const maxSites = 4

// frames returns the innermost functions of call stacks.
func (s *Proposer) frames(stacks [][]callstack.Frame) (all []site) {
	for _, stack := range stacks {
		for _, frame := range stack[:min(len(stack), maxSites)] {
			// A frame's path is relative to its module, which may be a subfolder of the repository.
			isOther := func(name string) bool { return !strings.HasSuffix(filepath.ToSlash(name), "/"+frame.File) }
			candidates := slices.DeleteFunc(slices.Clone(s.code), isOther)
			for _, f := range functions(source.Valid(source.Read(candidates...))...) {
				f.line = frame.Line
				if source.Spans(f, f.line) && !slices.Contains(all, f) {
					all = append(all, f)
				}
			}
		}
	}
	return all
}

// mentions returns how many of the words are in the string literals below a node.
func mentions(n ast.Node, words []string) (count int) {
	literals := source.Nodes[*ast.BasicLit](n)
	for _, word := range words {
		if slices.ContainsFunc(literals, func(l *ast.BasicLit) bool { return strings.Contains(source.StringOf(l), word) }) {
			count++
		}
	}
	return count
}

// mentioning returns the functions whose string literals have the most of the words.
func (s *Proposer) mentioning(words []string) (best []site) {
	most := 1
	for _, f := range functions(containing(s.code, words)...) {
		if n := mentions(f.Body, words); n > most {
			best, most = []site{f}, n
		} else if n == most && len(best) < maxSites {
			best = append(best, f)
		}
	}
	return best
}

// withCallers adds the functions that call one of the given ones by its name.
func (s *Proposer) withCallers(sites []site) []site {
	all := slices.Clone(sites)
	for _, callee := range sites {
		for _, f := range functions(containing(s.code, []string{callee.Name.Name + "("})...) {
			for _, call := range source.Nodes[*ast.CallExpr](f.Body) {
				if source.Name(call.Fun) == callee.Name.Name && len(all) < len(sites)+maxSites {
					all = append(all, site{f.file, f.FuncDecl, source.Line(call.Pos())})
				}
			}
		}
	}
	return all
}

// withCallees adds the functions of the same package that the sites call, because a helper often parses the reply.
func (s *Proposer) withCallees(sites []site) []site {
	all := slices.Clone(sites)
	for _, caller := range sites {
		if caller.line != 0 && caller != sites[0] { // an outer frame does much else
			continue
		}
		calls := source.Nodes[*ast.CallExpr](caller.Body)
		for _, f := range functions(s.packageIn(filepath.Dir(caller.file.Path))...) {
			isCalled := slices.ContainsFunc(calls, func(c *ast.CallExpr) bool { return source.Name(c.Fun) == f.Name.Name })
			if isCalled && !slices.ContainsFunc(all, func(known site) bool { return known.FuncDecl == f.FuncDecl }) {
				all = append(all, f)
			}
		}
	}
	return all
}
