package replies

import (
	"bytes"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/links"
	"github.com/vmreplay/vmreplay/sim/internal/world/callstack"
)

// A Source is an operator's repository. It parses files when it needs them.
type Source struct {
	dir    string
	locate func(importPath string) string

	code, tests, fixtures []string // the paths of Go files, Go test files and the JSON files of tests
	positions             *token.FileSet
	parsed                map[string]*file
	located               map[string]string
}

// A file is a parsed Go file.
type file struct {
	path string
	*ast.File
}

// A site is a function, and the line of a call in it, or 0.
type site struct {
	file *file
	*ast.FuncDecl
	line int
}

// maxFileSize excludes generated files and data sets.
const maxFileSize = 512 << 10

// Open lists the files of the repository in dir. locate returns the folder of an imported package, or "".
func Open(dir string, locate func(importPath string) string) *Source {
	s := &Source{dir: dir, locate: locate, positions: token.NewFileSet(), parsed: map[string]*file{}, located: map[string]string{}}
	_ = links.WalkDir(dir, func(name string, entry fs.DirEntry, err error) error { // what cannot be read gives no proposal
		if err != nil {
			return fs.SkipDir
		}
		if entry.IsDir() && name != dir && (entry.Name()[0] == '.' || entry.Name() == "vendor" || entry.Name() == "node_modules") {
			return fs.SkipDir
		}
		folders := strings.Split(path.Dir(s.relative(name)), "/")
		ofTests := slices.ContainsFunc(folders, func(f string) bool {
			return slices.Contains([]string{"test", "tests", "e2e", "testdata", "fixtures"}, f)
		})
		switch info, _ := entry.Info(); {
		case info == nil || !info.Mode().IsRegular() || info.Size() > maxFileSize:
		case strings.HasSuffix(name, "_test.go"), strings.HasSuffix(name, ".go") && ofTests:
			s.tests = append(s.tests, name)
		case strings.HasSuffix(name, ".go"):
			s.code = append(s.code, name)
		case strings.HasSuffix(name, ".json") && ofTests:
			s.fixtures = append(s.fixtures, name)
		}
		return nil
	})
	return s
}

func (s *Source) relative(name string) string {
	if rel, err := filepath.Rel(s.dir, name); err == nil && filepath.IsLocal(rel) {
		return filepath.ToSlash(rel)
	}
	return filepath.Base(name)
}

// place returns the file and line of a node, for messages.
func (s *Source) place(n ast.Node) string {
	at := s.positions.Position(n.Pos())
	return fmt.Sprintf("%s:%d", s.relative(at.Filename), at.Line)
}

// parse returns a file, or nil if it does not parse.
func (s *Source) parse(name string) *file {
	if f, known := s.parsed[name]; known {
		return f
	}
	s.parsed[name] = nil
	if syntax, err := parser.ParseFile(s.positions, name, nil, parser.SkipObjectResolution); err == nil {
		s.parsed[name] = &file{name, syntax}
	}
	return s.parsed[name]
}

// containing returns the files that contain any of the words.
func (s *Source) containing(names, words []string) (all []*file) {
	for _, name := range names {
		text, _ := os.ReadFile(name) // an unreadable file contains nothing
		if slices.ContainsFunc(words, func(word string) bool { return bytes.Contains(text, []byte(word)) }) && s.parse(name) != nil {
			all = append(all, s.parse(name))
		}
	}
	return all
}

// packageIn returns the files of the package in a folder, without its tests.
func (s *Source) packageIn(dir string) (all []*file) {
	entries, _ := os.ReadDir(dir) // a package that cannot be found has no files
	for _, e := range entries {
		if name := filepath.Join(dir, e.Name()); strings.HasSuffix(name, ".go") && !strings.HasSuffix(name, "_test.go") && !strings.HasPrefix(e.Name(), "zz_") && s.parse(name) != nil {
			all = append(all, s.parse(name))
		}
	}
	return all
}

// lookup returns the files of the package that a name belongs to, and the name without its qualifier.
func (s *Source) lookup(f *file, name ast.Expr) ([]*file, string) {
	if plain, ok := name.(*ast.Ident); ok {
		return s.packageIn(filepath.Dir(f.path)), plain.Name
	}
	qualified, ok := name.(*ast.SelectorExpr)
	if !ok {
		return nil, ""
	}
	for _, spec := range f.Imports {
		imported := stringOf(spec.Path)
		if localName(spec) != lastName(qualified.X) || !strings.Contains(imported, "/") {
			continue
		}
		if _, known := s.located[imported]; !known {
			s.located[imported] = s.locate(imported)
		}
		return s.packageIn(s.located[imported]), qualified.Sel.Name
	}
	return nil, ""
}

// localName returns the name under which a file knows an import, assuming that a package is named like its
// folder.
func localName(spec *ast.ImportSpec) string {
	if spec.Name != nil {
		return spec.Name.Name
	}
	return path.Base(stringOf(spec.Path))
}

// lastName returns an identifier, or the last one of a selector, or "".
func lastName(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.Ident:
		return e.Name
	case *ast.SelectorExpr:
		return e.Sel.Name
	}
	return ""
}

// stringOf returns the value of a string literal, or "".
func stringOf(n ast.Node) string {
	if literal, ok := n.(*ast.BasicLit); ok && literal.Kind == token.STRING {
		text, _ := strconv.Unquote(literal.Value) // the parser has checked it
		return text
	}
	return ""
}

// text returns the value of a string literal or of a string constant, or "".
func (s *Source) text(f *file, e ast.Expr) string {
	files, name := s.lookup(f, e)
	for _, spec := range constants(files) {
		if i := slices.IndexFunc(spec.Names, func(n *ast.Ident) bool { return n.Name == name }); i >= 0 && i < len(spec.Values) {
			return stringOf(spec.Values[i])
		}
	}
	return stringOf(e)
}

func constants(files []*file) (all []*ast.ValueSpec) {
	for _, f := range files {
		for _, d := range f.Decls {
			if group, ok := d.(*ast.GenDecl); ok && group.Tok == token.CONST {
				for _, spec := range group.Specs {
					all = append(all, spec.(*ast.ValueSpec))
				}
			}
		}
	}
	return all
}

func functions(files ...*file) (all []site) {
	for _, f := range files {
		for _, d := range f.Decls {
			if function, ok := d.(*ast.FuncDecl); ok && function.Body != nil {
				all = append(all, site{file: f, FuncDecl: function})
			}
		}
	}
	return all
}

// nodes returns the nodes of type T below a node, in source order.
func nodes[T ast.Node](root ast.Node) (all []T) {
	for n := range ast.Preorder(root) {
		if found, ok := n.(T); ok {
			all = append(all, found)
		}
	}
	return all
}

// maxSites limits how many functions each step of a search through the source adds.
const maxSites = 4

// frames returns the innermost functions of call stacks.
func (s *Source) frames(stacks [][]string) (all []site) {
	for _, stack := range stacks {
		for _, frame := range callstack.ParseAll(stack[:min(len(stack), maxSites)]) {
			name, line := frame.File, frame.Line
			for _, candidate := range s.code { // a frame's path is relative to its module
				if !strings.HasSuffix(filepath.ToSlash(candidate), "/"+name) || s.parse(candidate) == nil {
					continue
				}
				for _, f := range functions(s.parse(candidate)) {
					if f.line = line; s.spans(f, line) && !slices.Contains(all, f) {
						all = append(all, f)
					}
				}
			}
		}
	}
	return all
}

func (s *Source) spans(n ast.Node, line int) bool {
	return s.positions.Position(n.Pos()).Line <= line && line <= s.positions.Position(n.End()).Line
}

// mentions returns how many of the words are in the string literals below a node.
func mentions(n ast.Node, words []string) (count int) {
	literals := nodes[*ast.BasicLit](n)
	for _, word := range words {
		if slices.ContainsFunc(literals, func(l *ast.BasicLit) bool { return strings.Contains(stringOf(l), word) }) {
			count++
		}
	}
	return count
}

// mentioning returns the functions whose string literals have the most of the words.
func (s *Source) mentioning(words []string) (best []site) {
	most := 1
	for _, f := range functions(s.containing(s.code, words)...) {
		if n := mentions(f.Body, words); n > most {
			best, most = []site{f}, n
		} else if n == most && len(best) < maxSites {
			best = append(best, f)
		}
	}
	return best
}

// withCallers adds the functions that call one of the given ones by its name.
func (s *Source) withCallers(sites []site) []site {
	all := slices.Clone(sites)
	for _, callee := range sites {
		for _, f := range functions(s.containing(s.code, []string{callee.Name.Name + "("})...) {
			for _, call := range nodes[*ast.CallExpr](f.Body) {
				if lastName(call.Fun) == callee.Name.Name && len(all) < len(sites)+maxSites {
					all = append(all, site{f.file, f.FuncDecl, s.positions.Position(call.Pos()).Line})
				}
			}
		}
	}
	return all
}

// withCallees adds the functions of the same package that the first ones call, which may parse a reply for them.
func (s *Source) withCallees(sites []site) []site {
	all := slices.Clone(sites)
	for _, caller := range sites {
		if caller.line != 0 && caller != sites[0] { // an outer frame does much else
			continue
		}
		calls := nodes[*ast.CallExpr](caller.Body)
		for _, f := range functions(s.packageIn(filepath.Dir(caller.file.path))...) {
			isCalled := slices.ContainsFunc(calls, func(c *ast.CallExpr) bool { return lastName(c.Fun) == f.Name.Name })
			if isCalled && !slices.ContainsFunc(all, func(known site) bool { return known.FuncDecl == f.FuncDecl }) {
				all = append(all, f)
			}
		}
	}
	return all
}
