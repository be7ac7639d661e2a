package coverage

import (
	"cmp"
	"go/ast"
	"go/token"
	"go/types"
	"regexp"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine/callstack"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
)

// A Miss is a request of the operator that got no answer, or a read of an object that never existed.
type Miss struct {
	Need Prerequisite
	// Callers is the call stack of the request. If it is not known, the Miss belongs to code that names Kind.
	Callers []callstack.Frame
	Kind    string
}

const (
	// maxNeeds is how many needs a Blocker lists.
	maxNeeds = 3
	// maxHops limits how many assignments and calls a tracer follows back from a condition.
	maxHops = 4
)

// needs returns what a guard depends on: first what the runs lacked, then the inputs that its code names.
func (p *Codebase) needs(g guard, misses []Miss) (all []Prerequisite) {
	t := tracer{Codebase: p}
	for _, e := range conditionOf(g) {
		t.follow(e, maxHops)
	}
	for _, m := range misses {
		if slices.ContainsFunc(t.calls, func(call *ast.CallExpr) bool { return p.caused(call, m) }) {
			all = append(all, m.Need)
		}
	}
	if branch, is := g.at.(*ast.IfStmt); is && len(all) == 0 && comparesError(branch.Cond, token.NEQ) && t.failing != nil {
		if need := map[BranchOutcome]NeedType{AlwaysTrue: NeedsCall, NeverTrue: NeedsFailure}[g.outcome]; need != "" {
			all = append(all, Prerequisite{need, types.ExprString(t.failing.Fun)})
		}
	}
	var distinct []Prerequisite
	for _, need := range append(all, t.inputs...) {
		if need.Name != "" && !slices.Contains(distinct, need) && !slices.ContainsFunc(t.inputs, need.encloses) && len(distinct) < maxNeeds {
			distinct = append(distinct, need)
		}
	}
	return distinct
}

// encloses reports whether the field of n contains the field of other, as spec.tls contains
// spec.tls.secretName. The inner field is then the more informative need.
func (n Prerequisite) encloses(other Prerequisite) bool {
	return n.Type == NeedsField && other.Type == NeedsField && strings.HasPrefix(other.Name, n.Name+".")
}

// conditionOf returns the expressions that decide a guard's outcome.
func conditionOf(g guard) []ast.Node {
	switch at := g.at.(type) {
	case *ast.IfStmt:
		return []ast.Node{at.Cond}
	case *ast.RangeStmt:
		return []ast.Node{at.X}
	case *ast.ForStmt:
		return []ast.Node{at.Cond}
	case *ast.CaseClause:
		var all []ast.Node
		if choice, is := g.in.last().(*ast.SwitchStmt); is {
			all = append(all, choice.Tag)
		}
		for _, value := range at.List {
			all = append(all, value)
		}
		return all
	}
	return []ast.Node{g.at}
}

// A tracer follows the value of a condition back to where it comes from.
type tracer struct {
	*Codebase
	inputs []Prerequisite
	// calls are those whose results the condition uses. failing is the first of them that returns its error.
	calls   []*ast.CallExpr
	failing *ast.CallExpr
}

func (t *tracer) follow(e ast.Node, hops int) {
	if e == nil || hops < 0 {
		return
	}
	ast.Inspect(e, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.BlockStmt, *ast.CompositeLit:
			return false
		case *ast.CallExpr:
			t.followCall(n, hops)
		case *ast.SelectorExpr:
			if path := t.fieldPath(n); path != "" {
				t.inputs = append(t.inputs, Prerequisite{NeedsField, path})
				return false
			}
			if field, is := t.object(n).(*types.Var); is { // the field says more than the struct that has it
				t.followVariable(field, n.Pos(), hops)
				return false
			}
		case *ast.Ident:
			if v, is := t.object(n).(*types.Var); is {
				t.followVariable(v, n.Pos(), hops)
			}
		}
		return true
	})
}

func (t *tracer) followCall(call *ast.CallExpr, hops int) {
	t.calls = append(t.calls, call)
	if setting := settingReadBy(t.Codebase, call); setting.Type != "" {
		t.inputs = append(t.inputs, setting)
	}
	if entry := t.entries[t.object(call.Fun)]; entry != nil && len(entry.Statements) == 1 { // a predicate or a getter
		if result, is := entry.last().(*ast.ReturnStmt); is {
			t.follow(result, hops-1)
		}
	}
}

// settingReadBy returns the variable or the flag that a call reads, or the zero Prerequisite.
func settingReadBy(p *Codebase, call *ast.CallExpr) Prerequisite {
	switch name := source.TypeName(call.Fun); {
	case (name == "Getenv" || name == "LookupEnv") && len(call.Args) == 1:
		return Prerequisite{NeedsVariable, p.constant(call.Args[0])}
	case returnsFlag.MatchString(name) && len(call.Args) >= 3 && p.constant(call.Args[0]) != "":
		return Prerequisite{NeedsFlag, "--" + p.constant(call.Args[0])}
	}
	return Prerequisite{}
}

// followVariable follows a variable or field that is read at a position.
func (t *tracer) followVariable(v *types.Var, at token.Pos, hops int) {
	if flag := t.values.flags[v]; flag != "" {
		t.inputs = append(t.inputs, Prerequisite{NeedsFlag, "--" + flag})
		return
	}
	value := t.valueOf(v, at)
	if call, is := value.(*ast.CallExpr); is && v.IsField() && v.Type() == types.Typ[types.Invalid] && t.entries[t.object(call.Fun)] != nil {
		return // the settings of a queue or a client rarely decide a condition that uses it
	}
	if call, is := value.(*ast.CallExpr); is && isErrorName(v.Name()) { // the arguments rarely decide about an error
		t.calls, t.failing = append(t.calls, call), cmp.Or(t.failing, call)
	} else if _, isBasic := v.Type().Underlying().(*types.Basic); value != nil && (isBasic || v.Kind() != types.ParamVar) {
		t.follow(value, hops-1)
	}
}

// valueOf returns the expression that was last assigned to a local variable before a position, or the only one
// that is ever assigned to another variable, or nil.
func (p *Codebase) valueOf(v *types.Var, at token.Pos) ast.Expr {
	assigned := p.values.assigned[v]
	if v.Kind() == types.LocalVar || v.Kind() == types.ResultVar {
		for _, value := range slices.Backward(assigned) {
			if value.End() <= at {
				return value
			}
		}
	} else if len(assigned) == 1 || len(assigned) == 2 && isGlobal(v) { // a global's first entry is its type or default
		return assigned[len(assigned)-1]
	}
	return nil
}

// fieldPath returns the path in JSON of a selector such as cluster.Spec.TLS, or "" if it is not below a spec or status.
func (p *Codebase) fieldPath(selector *ast.SelectorExpr) string {
	var path, found []string
	for is := true; is; selector, is = selector.X.(*ast.SelectorExpr) {
		name := selector.Sel.Name
		if _, isMethod := p.object(selector).(*types.Func); isMethod {
			return ""
		}
		path = append(path, cmp.Or(p.values.jsonNames[p.object(selector)], usualJSONName(name)))
		if section := p.values.sections[p.object(selector)]; section != "" {
			found = append(slices.Clone(path), section) // unless the selector goes on to a spec
		}
		if (name == "Spec" || name == "Status") && len(path) > 1 {
			found = path
			break
		}
	}
	slices.Reverse(found)
	return strings.Join(found, ".")
}

// leadingWord matches the first word of a Go name, which may be an initialism, and the rest.
var leadingWord = regexp.MustCompile(`^([A-Z]+?)([A-Z][a-z]{2}.*|[^A-Z].*|)$`)

// usualJSONName returns the JSON name that a field has by convention, such as tlsConfig for TLSConfig. The tags of
// other modules' fields are not known.
func usualJSONName(name string) string {
	if parts := leadingWord.FindStringSubmatch(name); parts != nil {
		return strings.ToLower(parts[1]) + parts[2]
	}
	return name
}

// caused reports whether a call led to a miss.
func (p *Codebase) caused(call *ast.CallExpr, m Miss) bool {
	if len(m.Callers) == 0 {
		return m.Kind != "" && p.reads(call, m.Kind, 2)
	}
	first, last := p.position(call.Pos()), p.position(call.End())
	return CallSite{first.File, first.Line, last.Line}.IsIn(m.Callers)
}

// reads reports whether a call is a Get or List of a kind, or leads to one through at most depth functions.
func (p *Codebase) reads(call *ast.CallExpr, kind string, depth int) (found bool) {
	var scope []ast.Node
	if entry := p.entries[p.object(call.Fun)]; entry != nil && depth > 0 {
		ast.Inspect(entry.Owner, func(n ast.Node) bool {
			if inner, is := n.(*ast.CallExpr); is {
				found = found || p.reads(inner, kind, depth-1)
			}
			return !found
		})
	} else if name := source.TypeName(call.Fun); name == "Get" || name == "List" {
		for _, arg := range call.Args {
			if address, is := arg.(*ast.UnaryExpr); is {
				arg = address.X
			}
			if v, is := p.object(arg).(*types.Var); is && p.valueOf(v, arg.Pos()) != nil {
				arg = p.valueOf(v, arg.Pos())
			}
			scope = append(scope, arg)
		}
	}
	for _, arg := range scope {
		ast.Inspect(arg, func(n ast.Node) bool {
			name, is := n.(*ast.Ident)
			found = found || is && strings.TrimSuffix(name.Name, "List") == kind
			return !found
		})
	}
	return found
}
