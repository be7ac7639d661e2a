package coverage

import (
	"cmp"
	"go/ast"
	"go/constant"
	"go/token"
	"go/types"
	"maps"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine/callstack"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
)

// Clues say on which inputs some code may depend. They are a backward slice through variables, parameters, results and the
// conditions around assignments. The slice is generous, so clues may order a search but prove nothing.
type Clues struct {
	// Fields holds the names of the selected fields, in JSON if that name is known, and Names all identifiers. Both are in lower case.
	Fields, Names Weights
	// Texts holds the values of string constants, Flags the names of flags without dashes, and Variables environment variables.
	Texts, Flags, Variables Weights
	// Compared holds the texts with which the code compares the fields and variables of each name in lower case.
	Compared map[string]Weights
	// Numbers holds the integers with which the code compares something.
	Numbers []int64
	// Calls are the calls whose errors the code itself tests or passes on.
	Calls []CallSite
}

// Weights are 1 for what the code itself names, and fall with each step away from the code.
type Weights map[string]float64

func (w Weights) add(name string, weight float64) {
	if name != "" {
		w[name] = max(w[name], weight)
	}
}

// Sorted returns the names, the heaviest first.
func (w Weights) Sorted() []string {
	return slices.SortedFunc(maps.Keys(w), func(a, b string) int { return cmp.Or(cmp.Compare(w[b], w[a]), cmp.Compare(a, b)) })
}

// Containing returns the highest weight of a name that contains any of some parts, whatever their case.
func (w Weights) Containing(parts ...string) (highest float64) {
	for _, part := range parts {
		part = strings.ToLower(part)
		for name, weight := range w {
			if weight > highest && strings.Contains(name, part) {
				highest = weight
			}
		}
	}
	return highest
}

// A CallSite is the lines of a call expression.
type CallSite struct {
	File        string
	First, Last int
}

// IsIn reports whether a call stack leads through the call.
func (c CallSite) IsIn(stack []callstack.Frame) bool {
	return slices.ContainsFunc(stack, func(at callstack.Frame) bool { return at.File == c.File && c.First <= at.Line && at.Line <= c.Last })
}

// A step of a slice multiplies the weight by one of these factors, and the slice ends below faintest.
const (
	throughValue   = 0.85
	throughControl = 0.6
	nearby         = 0.3
	faintest       = 0.2
)

// fewSources is the number of assignments up to which each keeps its weight. A helper's many callers say little about any of them.
const fewSources = 4

// A slicer collects clues.
type slicer struct {
	program *Codebase
	Clues
	// followed holds the highest weight with which each syntax node has been followed.
	followed map[ast.Node]float64
}

func newSlicer(p *Codebase) *slicer {
	clues := Clues{Fields: Weights{}, Names: Weights{}, Texts: Weights{}, Flags: Weights{}, Variables: Weights{}, Compared: map[string]Weights{}}
	return &slicer{p, clues, map[ast.Node]float64{}}
}

// CluesOf returns what the changed lines of some blocks read. Their surroundings get lower weights. The edits may belong to
// different revisions.
func CluesOf(edits ...PatchedBlock) *Clues {
	s := newSlicer(nil)
	for _, e := range edits {
		if s.program != e.program {
			s.program = e.program
			clear(s.followed) // revisions may share syntax trees
		}
		e.block.inspect(func(n ast.Node) {
			if !slices.Contains(e.Lines, source.Line(n.Pos())) {
				return
			}
			s.visit(n, 1)
			switch n := n.(type) {
			case *ast.CallExpr:
				s.addCall(n)
			case *ast.IfStmt, *ast.RangeStmt, *ast.CaseClause:
				s.follow(n, throughControl)
			}
		})
		s.followControl(e.block, throughControl)
		s.followFunction(e.block.entry())
		for _, caller := range e.program.nodes {
			if slices.Contains(caller.calls, e.block.entry()) {
				caller.inspect(func(n ast.Node) { s.visit(n, nearby) })
				s.followControl(caller, nearby)
			}
		}
	}
	return &s.Clues
}

// followFunction adds the name and the signature of the function that begins with a block, and faintly its body.
func (s *slicer) followFunction(entry *node) {
	if f, is := entry.Owner.(*ast.FuncDecl); is {
		s.Names.add(strings.ToLower(f.Name.Name), throughValue)
		for _, param := range f.Type.Params.List {
			s.follow(param.Type, throughControl)
		}
		for _, assertion := range source.Nodes[*ast.TypeAssertExpr](f) { // an event handler states its kind in this way
			s.Names.add(strings.ToLower(source.TypeName(assertion.Type)), 1)
		}
	}
	s.follow(entry.Owner, nearby)
}

// followControl follows the conditions of the statements around a block, which may be nil.
func (s *slicer) followControl(n *node, weight float64) {
	for ; n != nil && n.parent != nil; n = n.parent {
		if _, isFunction := n.Owner.(*ast.FuncLit); n.Owner != nil && !isFunction {
			s.followGuard(guard{at: n.Owner, in: n.parent}, weight)
		}
	}
}

func (s *slicer) followGuard(g guard, weight float64) {
	if clause, is := g.at.(*ast.CaseClause); is {
		if choice, is := g.in.last().(*ast.SwitchStmt); is {
			for _, value := range clause.List {
				s.compare(choice.Tag, value, weight)
			}
		}
	}
	for _, e := range conditionOf(g) {
		s.follow(e, weight)
	}
}

func (s *slicer) follow(root ast.Node, weight float64) {
	if root == nil || weight < faintest || s.followed[root] >= weight {
		return
	}
	s.followed[root] = weight
	ast.Inspect(root, func(n ast.Node) bool {
		if literal, is := n.(*ast.CompositeLit); is && len(literal.Elts) > fewSources { // most fields of a large value do not matter
			s.follow(literal.Type, weight)
			for _, element := range literal.Elts {
				s.follow(element, weight*throughControl*throughControl)
			}
			return false
		}
		s.visit(n, weight)
		return true
	})
}

// visit adds the clues of one syntax node, without its children.
func (s *slicer) visit(n ast.Node, weight float64) {
	p := s.program
	switch n := n.(type) {
	case *ast.SelectorExpr:
		if !isOfDependency(p, n) {
			s.Fields.add(strings.ToLower(cmp.Or(p.values.jsonNames[p.object(n)], strings.TrimPrefix(n.Sel.Name, "Get"))), weight)
		}
	case *ast.KeyValueExpr:
		s.Fields.add(strings.ToLower(source.Name(n.Key)), weight*throughControl)
	case *ast.BasicLit:
		s.Texts.add(p.constant(n), weight)
	case *ast.BinaryExpr:
		if n.Op.Precedence() == token.EQL.Precedence() && weight >= throughControl {
			s.compare(n.X, n.Y, weight)
			s.compare(n.Y, n.X, weight)
		}
	case *ast.CallExpr:
		s.visitCall(n, weight)
	case *ast.Ident:
		s.Names.add(strings.ToLower(n.Name), weight)
		s.Texts.add(p.constant(n), weight)
		if v, is := p.info.Uses[n].(*types.Var); is {
			s.followVariable(v.Origin(), n.Pos(), weight)
		}
	}
}

// compare records that the code compares an operand with e, if e is a constant.
func (s *slicer) compare(operand, e ast.Expr, weight float64) {
	if text := s.program.constant(unconverted(e)); text != "" {
		for _, origin := range s.program.origins(unconverted(operand)) {
			name := strings.ToLower(source.TypeName(unconverted(origin)))
			if s.Compared[name] == nil {
				s.Compared[name] = Weights{}
			}
			s.Compared[name].add(text, weight)
		}
	}
	value := constant.MakeUnknown()
	if literal, is := e.(*ast.BasicLit); is {
		value = constant.MakeFromLiteral(literal.Value, literal.Kind, 0)
	} else if named, is := s.program.object(e).(*types.Const); is {
		value = named.Val()
	}
	if n, is := constant.Val(value).(int64); is && !slices.Contains(s.Numbers, n) {
		s.Numbers = append(s.Numbers, n)
	}
}

func (s *slicer) addCall(call *ast.CallExpr) {
	at := s.program.position(call.Pos())
	if c := (CallSite{at.File, at.Line, source.Line(call.End())}); !slices.Contains(s.Calls, c) {
		s.Calls = append(s.Calls, c)
	}
}

// addLastCall adds the last call among the values of an error between two positions. A later "err = nil" is usually conditional.
func (s *slicer) addLastCall(values []ast.Expr, from, to token.Pos) {
	for _, value := range slices.Backward(values) {
		if call, is := value.(*ast.CallExpr); is && from < call.Pos() && call.End() <= to {
			s.addCall(call)
			return
		}
	}
}

func (s *slicer) visitCall(call *ast.CallExpr, weight float64) {
	p := s.program
	switch setting := settingReadBy(p, call); setting.Type {
	case NeedsVariable:
		for _, name := range constantsIn(p, call.Args) { // a helper may get the name as a parameter
			s.Variables.add(name.Value, min(weight, max(s.Texts[name.Value], nearby)))
		}
		s.Variables.add(setting.Name, weight)
	case NeedsFlag:
		s.Flags.add(strings.TrimPrefix(setting.Name, "--"), weight)
	}
	if entry := p.entries[p.object(call.Fun)]; entry != nil {
		const shortFunction = 15 // lines, as in a predicate or a getter
		factor := throughValue
		if source.Line(entry.Owner.End())-source.Line(entry.Owner.Pos()) > shortFunction {
			factor = throughControl
		}
		s.follow(entry.Owner, weight*factor)
	}
}

func (s *slicer) followVariable(v *types.Var, at token.Pos, weight float64) {
	p := s.program
	s.Flags.add(p.values.flags[v], weight)
	if call, is := p.valueOf(v, at).(*ast.CallExpr); is && isErrorName(v.Name()) {
		if weight == 1 {
			s.addCall(call)
		}
		s.follow(call, weight*throughValue)
		return
	}
	sources := p.values.assigned[v]
	if weight == 1 && isErrorName(v.Name()) {
		s.addLastCall(sources, v.Pos(), at)
	}
	weight *= throughValue * fewSources / float64(max(len(sources), fewSources))
	if weight < faintest || p.values.sections[v] == "spec" { // the user writes a spec
		return
	}
	for _, value := range sources {
		if s.followed[value] < weight {
			s.follow(value, weight)
			if len(sources) > 1 {
				s.followControl(blockOf(p, value.Pos()), weight*throughValue)
			}
		}
	}
}

// blockOf is blockAt for a position in any file.
func blockOf(p *Codebase, at token.Pos) *node {
	for _, f := range p.files {
		if f.syntax.FileStart <= at && at <= f.syntax.FileEnd {
			return blockAt(f, at)
		}
	}
	return nil
}
