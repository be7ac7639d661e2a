package testlog

import (
	"go/ast"
	"go/build/constraint"
	"go/token"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/util/goparse"
)

// A source is what a Go file declares and calls.
type source struct {
	tests []*declaration
	// declares caches Modules.mayHave.
	declares map[*LoggedFailure]bool
	// calls holds the outermost call on each line.
	calls map[int]call
	// polls holds the arguments of each Eventually and Consistently, outermost first.
	polls      []lineRange
	constraint constraint.Expr
	// isBroken reports a syntax error.
	isBroken bool
}

type lineRange struct{ from, to int }

func (r lineRange) contains(line int) bool { return r.from <= line && line <= r.to }

type call struct {
	name string
	// start is the first line of the chain, such as that of Eventually for its Should.
	start int
}

// A declaration is a top-level Go test or a spec.
type declaration struct {
	kind FailureKind
	file string
	lineRange
	// texts holds the name of a Go test, or the literal texts of a spec and its containers.
	texts []string
	// isComputed reports that the spec's own text is no literal.
	isComputed bool
	runsSpecs  bool
}

func (d *declaration) name() string { return strings.Join(d.texts, " ") }

// mayBe reports whether the declaration can yield the test with a name.
func (d *declaration) mayBe(name string) bool {
	if d.kind == GoTest {
		top, _, _ := strings.Cut(name, "/")
		return top == d.name()
	}
	rest := folded(name)
	for _, text := range d.texts {
		var found bool
		_, rest, found = strings.Cut(rest, folded(text))
		if !found {
			return strings.HasSuffix(folded(d.name()), folded(name)) // an excerpt may lack the containers
		}
	}
	return d.isComputed || strings.HasSuffix(folded(name), folded(d.texts[len(d.texts)-1]))
}

var (
	containerCall = regexp.MustCompile(`^[FPX]?(Describe|DescribeTable|DescribeTableSubtree|Context|When)$`)
	specCall      = regexp.MustCompile(`^[FPX]?(It|Specify|Entry)$`)
)

func (c *Modules) parse(file string) *source {
	if s := c.parsed[file]; s != nil {
		return s
	}
	positions := token.NewFileSet()
	tree, err := goparse.WithComments(positions, file, c.read(file))
	s := &source{declares: map[*LoggedFailure]bool{}, calls: map[int]call{}, isBroken: err != nil}
	for _, group := range tree.Comments {
		for _, comment := range group.List {
			if comment.Pos() < tree.Package && constraint.IsGoBuild(comment.Text) {
				s.constraint, _ = constraint.Parse(comment.Text) // the build reports an invalid one
			}
		}
	}
	ast.Walk(&visitor{source: s, file: file, positions: positions}, tree)
	c.parsed[file] = s
	return s
}

// A visitor fills a source. It knows the Go test and the containers around a node.
type visitor struct {
	*source
	file      string
	positions *token.FileSet
	test      *declaration
	texts     []string
}

func (v *visitor) line(p token.Pos) int { return v.positions.Position(p).Line }

func (v *visitor) declare(kind FailureKind, n ast.Node, texts ...string) *declaration {
	d := &declaration{kind: kind, file: v.file, lineRange: lineRange{v.line(n.Pos()), v.line(n.End())}, texts: texts}
	v.tests = append(v.tests, d)
	return d
}

func (v *visitor) Visit(node ast.Node) ast.Visitor {
	switch n := node.(type) {
	case *ast.FuncDecl:
		if n.Recv == nil && strings.HasPrefix(n.Name.Name, "Test") && n.Name.Name != "TestMain" && strings.HasSuffix(v.file, "_test.go") {
			inner := *v
			inner.test = v.declare(GoTest, n, n.Name.Name)
			return &inner
		}
	case *ast.CallExpr:
		name := calledName(n)
		if _, isKnown := v.calls[v.line(n.Lparen)]; !isKnown {
			v.calls[v.line(n.Lparen)] = call{name, v.line(n.Pos())}
		}
		switch {
		case len(n.Args) == 0:
		case name == "RunSpecs" && v.test != nil:
			v.test.runsSpecs = true
		case strings.HasPrefix(name, "Eventually") || strings.HasPrefix(name, "Consistently"):
			v.polls = append(v.polls, lineRange{v.line(n.Lparen), v.line(n.Rparen)})
		case specCall.MatchString(name):
			own := literal(n.Args[0])
			v.declare(Spec, n, slices.Concat(v.texts, own)...).isComputed = own == nil
		case containerCall.MatchString(name):
			inner := *v
			if own := literal(n.Args[0]); own != nil && strings.HasSuffix(name, "When") {
				inner.texts = slices.Concat(v.texts, []string{"when " + own[0]})
			} else {
				inner.texts = slices.Concat(v.texts, own)
			}
			return &inner
		}
	}
	return v
}

func calledName(c *ast.CallExpr) string {
	switch f := c.Fun.(type) {
	case *ast.Ident:
		return f.Name
	case *ast.SelectorExpr:
		return f.Sel.Name
	}
	return ""
}

// literal returns the value of a string literal as its only element, or nil.
func literal(e ast.Expr) []string {
	if l, ok := e.(*ast.BasicLit); ok {
		if text, err := strconv.Unquote(l.Value); err == nil {
			return []string{text}
		}
	}
	return nil
}
