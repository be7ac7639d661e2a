package specs

import (
	"cmp"
	"crypto/sha256"
	"go/ast"
	"go/scanner"
	"go/token"
	"go/types"
	"maps"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
	"github.com/vmreplay/vmreplay/sim/internal/util/goparse"
)

// A declaration is the source of a top-level Go test, or a call of It or Entry, which may make several specs.
type declaration struct {
	// title is the name of a Go test, or the text of a spec without that of its containers.
	title       string
	file        string
	first, last int
	// container identifies the top-level declaration that is or holds the test.
	container token.Pos
	// runsSpecs reports that a Go test calls RunSpecs.
	isSpec, runsSpecs bool
	// isInHelper reports that a function makes the spec, so that the digest lacks the containers around its calls.
	isInHelper bool
	// own holds its tokens. digest also covers its set-up, and what both use of the package's test files.
	own    []string
	digest [sha256.Size]byte
	// syntaxError is set if the declaration stands for a whole file. That file may still build, with a newer Go than vmreplay's.
	syntaxError error

	edit edit
	// nearness is high if the test is likely to reach the change.
	nearness float64
}

// An edit says what a change does to a test.
type edit int

const (
	unedited edit = iota
	setUpEdited
	bodyEdited
	isNew
)

// markEdits compares tests with those of the base. A test that was only moved, formatted or commented is not edited.
func markEdits(head, base []*declaration) {
	for _, d := range head {
		switch {
		case d.runsSpecs || d.isAmong(base):
		case slices.ContainsFunc(base, func(old *declaration) bool { return slices.Equal(old.own, d.own) }):
			d.edit = setUpEdited
		case slices.ContainsFunc(base, func(old *declaration) bool { return old.title == d.title && old.file == d.file }):
			d.edit = bodyEdited
		default:
			d.edit = isNew
		}
	}
}

func (d *declaration) isAmong(all []*declaration) bool {
	return slices.ContainsFunc(all, func(other *declaration) bool { return other.digest == d.digest })
}

// A reader finds the tests of one package.
type reader struct {
	positions *token.FileSet
	texts     map[string][]byte
	globals   scope
	topLevel  []ast.Decl
	files     []*ast.File
	// holdsSpec has each spec, and each node around one.
	holdsSpec map[ast.Node]bool
	// separate holds, in the order of the source, the specs that outline leaves out of the code around them.
	separate []ast.Node
	scanned  map[ast.Node][]string
	outlined map[ast.Node][]string
}

// A scope holds the definitions of each name.
type scope map[string][]ast.Node

// define adds the names that a node defines, and reports whether it is a definition.
func (s scope) define(n ast.Node) bool {
	add := func(name string, n ast.Node) {
		if name != "_" {
			s[name] = append(s[name], n)
		}
	}
	switch n := n.(type) {
	case *ast.DeclStmt:
		s.define(n.Decl)
	case *ast.GenDecl:
		for _, one := range n.Specs {
			s.define(one)
		}
	case *ast.ValueSpec:
		for _, name := range n.Names {
			add(name.Name, n)
		}
	case *ast.FuncDecl:
		if add(n.Name.Name, n); n.Recv.NumFields() == 1 && strings.HasPrefix(n.Name.Name, "Test") { // testify finds it by reflection
			add(source.TypeName(n.Recv.List[0].Type), n)
		}
	case *ast.AssignStmt:
		for _, name := range n.Lhs {
			add(source.TypeName(name), n)
		}
		return n.Tok == token.DEFINE
	default:
		return false
	}
	return true
}

// declarationsIn returns the tests in the test files of a package, given by their names.
func declarationsIn(texts map[string][]byte) []*declaration { return newReader(texts).read() }

func newReader(texts map[string][]byte) *reader {
	return &reader{
		positions: token.NewFileSet(), texts: texts, globals: scope{}, holdsSpec: map[ast.Node]bool{},
		scanned: map[ast.Node][]string{}, outlined: map[ast.Node][]string{},
	}
}

func (r *reader) read() (all []*declaration) {
	texts := r.texts
	var found [][]ast.Node // each test, after the nodes around it
	for _, name := range slices.Sorted(maps.Keys(texts)) {
		if texts[name] == nil { // this revision lacks the file
			continue
		}
		file, err := goparse.File(r.positions, name, texts[name])
		if err != nil {
			all = append(all, unreadableFile(name, texts[name], err))
			continue
		}
		for _, d := range file.Decls {
			r.globals.define(d)
		}
		r.topLevel = append(r.topLevel, file.Decls...)
		r.files = append(r.files, file)
		ast.PreorderStack(file, nil, func(n ast.Node, around []ast.Node) bool {
			if isGoTest(n) {
				found = append(found, []ast.Node{n})
			} else if isSpec(n, around) {
				found = append(found, append(slices.Clone(around), n))
				for _, outer := range found[len(found)-1] {
					r.holdsSpec[outer] = true
				}
				if isCertainlySpec(n, around) {
					r.separate = append(r.separate, n)
				}
				return false
			}
			return true
		})
	}
	for _, nodes := range found {
		all = append(all, r.declare(nodes[len(nodes)-1], nodes[:len(nodes)-1]))
	}
	return all
}

// unreadableFile returns one declaration for all tests of a file that does not parse, so that an edit of the file needs a result.
func unreadableFile(name string, text []byte, err error) *declaration {
	return &declaration{title: name, file: name, first: 1, own: []string{string(text)}, digest: sha256.Sum256(text), syntaxError: err}
}

func isGoTest(n ast.Node) bool {
	f, ok := n.(*ast.FuncDecl)
	return ok && f.Recv == nil && strings.HasPrefix(f.Name.Name, "Test") && f.Type.Params.NumFields() == 1 && source.TypeName(f.Type.Params.List[0].Type) == "T"
}

func isSpec(n ast.Node, around []ast.Node) bool {
	name := ginkgoName(n)
	return name == "It" || name == "Specify" || name == "Entry" && ginkgoName(around[len(around)-1]) != "DescribeTableSubtree"
}

// isCertainlySpec tells a call for which isSpec is true from that of a namesake, such as the method Entry of a cache.
func isCertainlySpec(n ast.Node, around []ast.Node) bool {
	if ginkgoName(n) == "Entry" {
		return ginkgoName(around[len(around)-1]) == "DescribeTable"
	}
	return slices.ContainsFunc(n.(*ast.CallExpr).Args, func(arg ast.Expr) bool {
		_, isBody := arg.(*ast.FuncLit)
		return isBody
	})
}

// DeclaresSpecs reports whether the text of a Go file imports Ginkgo and has a spec.
func DeclaresSpecs(text []byte) (hasSpec bool) {
	_, imports, _ := source.Header(text) // the build reports a syntax error
	if !slices.ContainsFunc(imports, func(imported string) bool { return strings.HasPrefix(imported, "github.com/onsi/ginkgo") }) {
		return false
	}
	file, err := goparse.File(token.NewFileSet(), "", text)
	if err != nil {
		return false
	}
	ast.PreorderStack(file, nil, func(n ast.Node, around []ast.Node) bool {
		hasSpec = hasSpec || isSpec(n, around)
		return !hasSpec
	})
	return hasSpec
}

// ginkgoName returns the function that a node calls, without the prefix of a focused or pending node.
func ginkgoName(n ast.Node) string {
	if call, ok := n.(*ast.CallExpr); ok && len(call.Args) > 0 {
		return strings.TrimLeft(source.TypeName(call.Fun), "FPX")
	}
	return ""
}

func (r *reader) declare(n ast.Node, around []ast.Node) *declaration {
	at := r.positions.PositionFor(n.Pos(), false)
	d := &declaration{file: at.Filename, first: at.Line, last: r.positions.PositionFor(n.End(), false).Line, own: r.tokens(n), container: n.Pos()}
	if call, ok := n.(*ast.CallExpr); ok {
		d.container = around[1].Pos() // the first is the file
		_, d.isInHelper = around[1].(*ast.FuncDecl)
		d.isSpec, d.title = true, cmp.Or(source.StringOf(call.Args[0]), types.ExprString(call.Args[0]))
	} else {
		d.title = n.(*ast.FuncDecl).Name.Name
	}
	parts, locals := r.setUp(around)
	if !d.isSpec {
		parts = append(parts, r.globals["init"]...)
	}
	var words map[string]bool
	d.digest, words = r.digestOf(append(parts, n), locals)
	d.runsSpecs = !d.isSpec && words["RunSpecs"]
	return d
}

// digestOf covers some nodes and the definitions that they use. It also returns all their words.
func (r *reader) digestOf(parts []ast.Node, locals scope) (_ [sha256.Size]byte, seen map[string]bool) {
	hash := sha256.New()
	seen = map[string]bool{}
	for ; len(parts) > 0; parts = parts[1:] {
		for _, word := range r.outline(parts[0]) {
			if hash.Write([]byte(word + " ")); !seen[word] {
				seen[word], parts = true, append(append(parts, locals[word]...), r.globals[word]...)
			}
		}
	}
	return [sha256.Size]byte(hash.Sum(nil)), seen
}

// setUp returns what the containers of a spec hold besides specs: the parts that always count, such as a BeforeEach or the
// body of a table, and the definitions, which count only if they are used.
func (r *reader) setUp(around []ast.Node) (parts []ast.Node, locals scope) {
	locals = scope{}
	add := func(n ast.Node) {
		if _, isText := n.(*ast.BasicLit); !isText && !r.holdsSpec[n] && !locals.define(n) {
			parts = append(parts, n)
		}
	}
	for _, outer := range around {
		switch outer := outer.(type) {
		case *ast.BlockStmt:
			for _, statement := range outer.List {
				add(statement)
			}
		case *ast.CallExpr:
			for _, arg := range outer.Args {
				add(arg)
			}
		case *ast.RangeStmt:
			add(outer.X)
		}
	}
	return parts, locals
}

// tokens leaves out commas and semicolons, which depend on the line breaks.
func (r *reader) tokens(n ast.Node) []string {
	if r.scanned[n] == nil {
		r.scanned[n] = r.tokensBetween(n.Pos(), n.End())
	}
	return r.scanned[n]
}

// outline returns the tokens of a node without the specs within it, each of which has a digest of its own. So the edit of one spec
// does not count against the others that its function declares, or against the callers of that function.
func (r *reader) outline(n ast.Node) []string {
	if !r.holdsSpec[n] {
		return r.tokens(n)
	}
	if r.outlined[n] == nil {
		var words []string
		from := n.Pos()
		for _, spec := range r.separate {
			if spec != n && n.Pos() <= spec.Pos() && spec.End() <= n.End() {
				words = append(words, r.tokensBetween(from, spec.Pos())...)
				from = spec.End()
			}
		}
		r.outlined[n] = append(words, r.tokensBetween(from, n.End())...)
	}
	return r.outlined[n]
}

func (r *reader) tokensBetween(start, end token.Pos) (words []string) {
	file := r.positions.File(start)
	text := r.texts[file.Name()][file.Offset(start):file.Offset(end)]
	var s scanner.Scanner
	s.Init(token.NewFileSet().AddFile("", -1, len(text)), text, nil, 0)
	for _, kind, literal := s.Scan(); kind != token.EOF; _, kind, literal = s.Scan() {
		if kind != token.COMMA && kind != token.SEMICOLON {
			words = append(words, cmp.Or(literal, kind.String()))
		}
	}
	return words
}
