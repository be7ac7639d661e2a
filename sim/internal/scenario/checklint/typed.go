package checklint

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/google/cel-go/cel"
	"github.com/google/cel-go/checker"
	"github.com/google/cel-go/common/ast"
	"github.com/google/cel-go/common/decls"
	"github.com/google/cel-go/common/operators"
	"github.com/google/cel-go/common/types"
	"github.com/google/cel-go/ext"
	"github.com/google/cel-go/parser"
	apiservercel "k8s.io/apiserver/pkg/cel"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/expr"
)

// language has the functions of package expr, except those that read objects. It remembers the calls of macros, so that
// each part of an expression can be printed.
var language = sync.OnceValues(func() (*cel.Env, error) {
	return cel.NewEnv(cel.OptionalTypes(), ext.Strings(), ext.Encoders(), cel.EnableMacroCallTracking())
})

// A typedExpr is an expression with the types that the schemas give its parts.
type typedExpr struct {
	written *ast.AST
	checked *ast.AST // has the node IDs of written
	reads   map[int64]read
	kinds   []*kindType
}

// A read is a call that returns one object of a kind, or all.
type read struct {
	kind string
	all  bool
}

// typed runs CEL's type checker on an expression. It ignores the checker's errors, because the checker also rejects much
// that works on JSON, such as the comparison of an object with a map. The parts with such an error have no type.
func (a *Analysis) typed(source string) (*typedExpr, error) {
	env, err := language()
	if err != nil {
		return nil, err
	}
	parsed, issues := env.Parse(source)
	if issues.Err() != nil {
		return nil, issues.Err()
	}
	t := &typedExpr{written: parsed.NativeRep(), checked: ast.Copy(parsed.NativeRep()), reads: map[int64]read{}}
	functions := slices.Collect(maps.Values(env.Functions()))
	ast.PostOrderVisit(t.checked.Expr(), ast.NewExprVisitor(func(e ast.Expr) {
		if r, ok := readOf(e, a.kinds); ok {
			function, failure := t.declare(e, r, a.typeOf(r.kind))
			functions, err = append(functions, function), errors.Join(err, failure)
		}
		escapeField(e)
	}))
	provider := env.CELTypeProvider()
	for i := 0; i < len(t.kinds) && err == nil; i++ {
		provider, err = t.kinds[i].provider.WithTypeProvider(provider)
	}
	if err != nil {
		return nil, err
	}
	scope, err := checker.NewEnv(env.Container, provider, checker.CrossTypeNumericComparisons(true))
	if err == nil {
		err = errors.Join(scope.AddIdents(env.Variables()...), scope.AddFunctions(functions...))
	}
	if err != nil {
		return nil, err
	}
	t.checked, _ = checker.Check(t.checked, parsed.Source(), scope)
	return t, nil
}

// declare gives a call that reads objects a function of its own, because the result of object(KIND, KEY) depends on an argument.
func (t *typedExpr) declare(call ast.Expr, r read, of *kindType) (*decls.FunctionDecl, error) {
	t.reads[call.ID()] = r
	if !slices.Contains(t.kinds, of) {
		t.kinds = append(t.kinds, of)
	}
	name, args, result := fmt.Sprint("@read", call.ID()), call.AsCall().Args(), of.root.CelType()
	if r.all {
		result = types.NewListType(result)
	}
	call.SetKindCase(ast.NewExprFactory().NewCall(call.ID(), name, args...))
	return decls.NewFunction(name, decls.Overload(name, slices.Repeat([]*types.Type{types.DynType}, len(args)), result))
}

// readOf reports what a node reads, if the node calls the function of a kind.
func readOf(e ast.Expr, kinds []expr.Kind) (read, bool) {
	if e.Kind() != ast.CallKind || e.AsCall().IsMemberFunction() {
		return read{}, false
	}
	name, args := e.AsCall().FunctionName(), e.AsCall().Args()
	if name == "object" || name == "objects" {
		named, _ := stringOf(args[0])
		if found := expr.Called(named, kinds); len(found) == 1 {
			return read{found[0].Name, name == "objects"}, true
		}
	}
	for _, k := range kinds {
		if len(args) == 1 && (name == k.Func || name == k.Alias) {
			return read{kind: k.Name}, true
		}
		if len(args) == 0 && (name == expr.Plural(k.Func) || name == expr.Plural(k.Alias) || k.Standard && name == expr.Plural(strings.ToLower(k.Kind))) {
			return read{k.Name, true}, true
		}
	}
	return read{}, false
}

// escapeField rewrites a selection to the form in which Kubernetes' types name their fields: x["a-b"] becomes x.a__dash__b.
func escapeField(e ast.Expr) {
	operand, field, ok := selection(e)
	escaped, valid := apiservercel.Escape(field)
	switch f := ast.NewExprFactory(); {
	case !ok || !valid || isPresenceTest(e):
	case e.Kind() == ast.SelectKind || e.AsCall().FunctionName() == operators.Index:
		e.SetKindCase(f.NewSelect(e.ID(), operand, escaped))
	default:
		e.SetKindCase(f.NewCall(e.ID(), operators.OptSelect, operand, f.NewLiteral(e.AsCall().Args()[1].ID(), types.String(escaped))))
	}
}

// selection splits x.f, has(x.f), x.?f, x["f"] and x[?"f"] into x and f.
func selection(e ast.Expr) (operand ast.Expr, field string, ok bool) {
	if e.Kind() == ast.SelectKind {
		return e.AsSelect().Operand(), e.AsSelect().FieldName(), true
	}
	if args := argumentsOf(e, operators.Index, operators.OptIndex, operators.OptSelect); args != nil {
		field, ok = stringOf(args[1])
		return args[0], field, ok
	}
	return nil, "", false
}

func isPresenceTest(e ast.Expr) bool { return e.Kind() == ast.SelectKind && e.AsSelect().IsTestOnly() }

// argumentsOf returns the arguments of a node that calls one of the functions, and otherwise nil.
func argumentsOf(e ast.Expr, functions ...string) []ast.Expr {
	if e.Kind() != ast.CallKind || !slices.Contains(functions, e.AsCall().FunctionName()) {
		return nil
	}
	return e.AsCall().Args()
}

func stringOf(e ast.Expr) (text string, ok bool) {
	if e.Kind() == ast.LiteralKind {
		text, ok = e.AsLiteral().Value().(string)
	}
	return text, ok
}

// text returns the source text of a node on one line.
func (t *typedExpr) text(e ast.Expr) string {
	text, _ := parser.Unparse(e, t.written.SourceInfo(), parser.WrapOnOperators()) // fails only for nodes that no source has
	return text
}

// typeOf returns the type of a node. For an optional value, it returns the type of the content.
func (t *typedExpr) typeOf(e ast.Expr) (_ *types.Type, optional bool) {
	found := t.checked.GetType(e.ID())
	if found.TypeName() == types.OptionalType.TypeName() && len(found.Parameters()) == 1 {
		return found.Parameters()[0], true
	}
	return found, false
}

// fieldsOf returns the fields of a node by their names in JSON, or nil if no schema lists them.
func (t *typedExpr) fieldsOf(e ast.Expr) map[string]*apiservercel.DeclField {
	of, _ := t.typeOf(e)
	for _, k := range t.kinds {
		if declared, ok := k.provider.FindDeclType(of.TypeName()); ok && declared.IsObject() {
			fields := map[string]*apiservercel.DeclField{}
			for escaped, field := range declared.Fields {
				name, _ := apiservercel.Unescape(escaped)
				fields[name] = field
			}
			return fields
		}
	}
	return nil
}

// A class is a set of types whose values can be equal. Its text is for messages.
type class string

const (
	unknown    class = ""
	aNumber    class = "a number"
	aList      class = "a list"
	anObject   class = "an object"
	anOptional class = "an optional value"
)

var classes = map[types.Kind]class{
	types.IntKind: aNumber, types.UintKind: aNumber, types.DoubleKind: aNumber, types.ListKind: aList, types.MapKind: anObject, types.StructKind: anObject,
	types.StringKind: "a string", types.BoolKind: "a boolean", types.BytesKind: "bytes", types.TimestampKind: "a timestamp", types.DurationKind: "a duration",
}

func (t *typedExpr) classOf(e ast.Expr) class {
	of, optional := t.typeOf(e)
	if optional {
		return anOptional
	}
	return classes[of.Kind()]
}
