package vacuity

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/google/cel-go/common/ast"
	"github.com/google/cel-go/common/operators"
	"github.com/google/cel-go/common/types"
	apiservercel "k8s.io/apiserver/pkg/cel"
)

// A premise must hold at some time of a run, or a part of an expression tests nothing.
type premise struct {
	// test is the premise as an expression.
	test string
	// never describes a premise that did not hold at any time, and notYet one that held too late. Only premises with
	// notYet can be too late.
	never, notYet string
	// impossible is set if the schema rules the premise out.
	impossible bool
	// onlyIf, if not empty, is an expression that must have held at some time for the premise to matter.
	onlyIf string
	// awaited is set for a premise that matters only to a check that waits: "no item matches" is a sound invariant, but
	// nothing to wait for if no item ever matched.
	awaited bool
	// hint returns a correction from the objects of a run, or "". It may be nil. With needsHint, the premise matters only
	// if there is a correction.
	hint      func(*recording) string
	needsHint bool
}

// A premiseFinder collects the premises of an expression. Those of a part come before those of the whole.
type premiseFinder struct {
	*typedExpr
	loops []ast.ComprehensionExpr // the macros around the current node, outermost first
	found []premise
}

func premisesOf(t *typedExpr) []premise {
	f := &premiseFinder{typedExpr: t}
	f.visit(ast.NavigateAST(t.written))
	return f.found
}

func (f *premiseFinder) visit(e ast.NavigableExpr) {
	if e.Kind() == ast.ComprehensionKind {
		f.loop(e)
		return
	}
	for _, child := range e.Children() {
		f.visit(child)
	}
	if r, ok := f.reads[e.ID()]; ok {
		f.read(e, r)
	} else if operand, field, ok := selection(e); ok {
		f.field(operand, field)
	} else if args := argumentsOf(e, operators.In); args != nil {
		f.membership(args[0], args[1])
	} else if args := argumentsOf(e, operators.Equals, operators.NotEquals); args != nil {
		f.equality(args[0], args[1])
	} else if args := argumentsOf(e, operators.Less, operators.LessEquals, operators.Greater, operators.GreaterEquals); args != nil {
		f.comparison(args[0], args[1])
	} else if args := argumentsOf(e, "orValue"); len(args) == 1 {
		f.fallback(e.AsCall().Target(), args[0])
	}
}

// add records a premise. Inside a loop, the premise has to hold for one item.
func (f *premiseFinder) add(p premise) {
	for _, loop := range slices.Backward(f.loops) {
		for _, test := range []*string{&p.test, &p.onlyIf} {
			if *test != "" {
				*test = fmt.Sprintf("(%s).exists(%s, %s)", f.text(loop.IterRange()), loop.IterVar(), *test)
			}
		}
	}
	f.found = append(f.found, p)
}

func (f *premiseFinder) loop(e ast.NavigableExpr) {
	loop := e.AsComprehension()
	call, isLoop := f.written.SourceInfo().GetMacroCall(e.ID())
	if !isLoop {
		return // optMap and optFlatMap only bind a variable
	}
	f.visit(ast.NavigateExpr(f.written, loop.IterRange()))
	f.notEmpty(loop.IterRange())
	f.loops = append(f.loops, loop)
	f.visit(ast.NavigateExpr(f.written, loop.LoopStep()))
	f.loops = f.loops[:len(f.loops)-1]
	switch call.AsCall().FunctionName() {
	case operators.Filter:
		f.notEmpty(e)
	case operators.Exists:
		f.add(premise{test: f.text(e), never: f.text(e) + " was never true", notYet: f.text(e) + " had not been true yet", awaited: true})
	}
}

func (f *premiseFinder) notEmpty(list ast.Expr) {
	text := f.text(list)
	f.add(premise{test: "size(" + text + ") > 0", never: text + " was always empty", notYet: text + " was still empty"})
}

func (f *premiseFinder) read(call ast.Expr, r read) {
	if r.all {
		f.notEmpty(call)
		return
	}
	text, args := f.text(call), call.AsCall().Args()
	key, _ := stringOf(args[len(args)-1])
	f.add(premise{
		test: text + " != null", never: text + " never existed", notYet: text + " did not exist yet",
		hint: func(run *recording) string { return suggestion(key, run.keysOf(r.kind), "the run had") },
	})
}

// field adds the premise that a field exists, unless the schema lists the field. The absence of a listed field is a
// normal state, whereas only a run can confirm the spelling of a label or of a field without a schema.
func (f *premiseFinder) field(operand ast.Expr, name string) {
	fields, text := f.fieldsOf(operand), f.text(operand)
	_, declarable := apiservercel.Escape(name)
	of, _ := f.typeOf(operand)
	p := premise{test: fmt.Sprintf("(%s)[?%q].hasValue()", text, name), impossible: true}
	switch is := classes[of.Kind()]; {
	case fields[name] != nil:
		return
	case fields != nil && declarable:
		p.never = fmt.Sprintf("%s has no field %q%s", text, name, suggestion(name, slices.Sorted(maps.Keys(fields)), "the schema has"))
	case is != unknown && is != anObject:
		p.never = fmt.Sprintf("%s is %s, and has no field %q", text, is, name)
	default:
		p.impossible, p.never = false, fmt.Sprintf("%s never had the key %q", text, name)
		p.hint = func(run *recording) string { return suggestion(name, run.namesIn(f.reads, fieldName(operand)), "") }
	}
	f.add(p)
}

// fieldName returns the last field that a node selects, also with a default, or "".
func fieldName(e ast.Expr) string {
	if argumentsOf(e, "orValue") != nil {
		e = e.AsCall().Target()
	}
	_, name, _ := selection(e)
	return name
}

func (f *premiseFinder) membership(item, container ast.Expr) {
	name, isText := stringOf(item)
	of, _ := f.typeOf(container)
	switch is := f.classOf(container); {
	case container.Kind() == ast.ListKind:
		for _, other := range container.AsList().Elements() {
			f.equality(item, other)
		}
	case is == anObject && isText:
		f.field(container, name)
	case is == aList && differ(f.classOf(item), classes[of.Parameters()[0].Kind()]):
		f.add(premise{
			test: fmt.Sprintf("(%s) in dyn(%s)", f.text(item), f.text(container)), impossible: true,
			never: fmt.Sprintf("%s is %s, but each item of %s is %s", f.text(item), f.classOf(item), f.text(container), classes[of.Parameters()[0].Kind()]),
		})
	case isText: // such as a finalizer
		f.add(premise{
			test: fmt.Sprintf("%q in (%s)", name, f.text(container)), never: fmt.Sprintf("%s never contained %q", f.text(container), name),
			hint: func(run *recording) string {
				return suggestion(name, slices.Concat(run.valuesOf(f.reads, fieldName(container)), run.namesIn(f.reads, fieldName(container))), "")
			},
		})
	}
}

func differ(a, b class) bool { return a != b && a != unknown && b != unknown }

// comparison adds the premise that two values have the same type.
func (f *premiseFinder) comparison(left, right ast.Expr) {
	a, b, classA, classB := f.text(left), f.text(right), f.classOf(left), f.classOf(right)
	same := fmt.Sprintf("type(dyn(%[1]s)) == type(dyn(%[2]s)) || type(dyn(%[1]s)) in [int, uint, double] && type(dyn(%[2]s)) in [int, uint, double]", a, b)
	switch {
	case differ(classA, classB):
		f.add(premise{test: same, impossible: true, never: fmt.Sprintf("%s is %s, but is compared with %s, which is %s", a, classA, b, classB)})
	case (classA == unknown || classB == unknown) && !isNull(left) && !isNull(right):
		f.add(premise{test: same, onlyIf: fmt.Sprintf("dyn(%s) != null && dyn(%s) != null", a, b), never: fmt.Sprintf("%s never had the type of %s", a, b)})
	}
}

func isNull(e ast.Expr) bool { return e.Kind() == ast.LiteralKind && e.AsLiteral() == types.NullValue }

// fallback adds the premise that the default of orValue has the type of the field. Otherwise a comparison would fit
// only the default, as in x.?replicas.orValue("") == "1".
func (f *premiseFinder) fallback(optional, value ast.Expr) {
	of, _ := f.typeOf(optional)
	if is := classes[of.Kind()]; differ(is, f.classOf(value)) {
		f.add(premise{test: "false", never: fmt.Sprintf("%s is %s, but its default %s is %s", f.text(optional), is, f.text(value), f.classOf(value))})
	}
}

// equality adds the premises of a comparison, and that a string to which a field is compared is not misspelled.
func (f *premiseFinder) equality(field, literal ast.Expr) {
	f.comparison(field, literal)
	if field.Kind() == ast.LiteralKind {
		field, literal = literal, field
	}
	value, _ := stringOf(literal)
	name := fieldName(field)
	if value == "" || name == "" {
		return
	}
	p := premise{
		test: fmt.Sprintf("dyn(%s) == %q", f.text(field), value), never: fmt.Sprintf("%s was never %q", f.text(field), value), needsHint: true,
		hint: func(run *recording) string { return misspelling(value, run.valuesOf(f.reads, name)) },
	}
	if allowed := f.enumOf(field); slices.Contains(allowed, value) {
		return
	} else if allowed != nil {
		p.hint = func(*recording) string { return " (the schema allows " + strings.Join(allowed, ", ") + ")" }
	}
	f.add(p)
}

// enumOf returns the values to which the schema limits a field, or nil.
func (f *premiseFinder) enumOf(field ast.Expr) (allowed []string) {
	operand, name, ok := selection(field)
	if !ok {
		return nil
	}
	if declared := f.fieldsOf(operand)[name]; declared != nil {
		for _, value := range declared.EnumValues() {
			allowed = append(allowed, fmt.Sprint(value.Value()))
		}
	}
	return allowed
}
