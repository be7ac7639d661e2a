package checklint

import (
	"fmt"
	"maps"
	"slices"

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
	// slip is set if the premise is about a wrong value or type, which a declared absence does not excuse.
	slip bool
	// isUpToController, if not nil, reports whether a controller decides about the premise, as about a label that it may add.
	// A name that resembles one of the run is more likely misspelled.
	isUpToController func(*recording) bool
	// isDataKey is set for a key of a map other than the labels. A label selects the objects that a check is about, whereas a
	// check may well forbid any other key, which only a wrong controller would add.
	isDataKey bool
	// holdsElsewhere, if not nil, reports whether the run meets the premise outside the objects that test reads.
	holdsElsewhere func(*recording) bool
	// remedy, if not empty, says how to declare that a slip is meant.
	remedy string
	// onlyIf, if not empty, is an expression that must have held at some time for the premise to matter.
	onlyIf string
	// awaited is set for a premise that matters only to a check that waits for an expression which was never false: "no item
	// matches" is a sound invariant, but nothing to wait for if no item ever matched.
	awaited bool
	// hint returns a correction from the objects of a run, or "". It may be nil. With needsHint, the premise matters only
	// if there is a correction.
	hint      func(*recording) string
	needsHint bool
}

// A premiseFinder collects the premises of an expression. Those of a part come before those of the whole.
type premiseFinder struct {
	*typedExpr
	loops   []ast.ComprehensionExpr // the macros around the current node, outermost first
	guarded []string                // the fields whose presence the expression has tested so far
	found   []premise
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
		f.parent(e, operand, field)
		f.field(operand, field)
	} else if e.Kind() == ast.CallKind {
		f.call(e)
	}
}

// call adds the premises of an operator or a function.
func (f *premiseFinder) call(e ast.NavigableExpr) {
	switch function, args := e.AsCall().FunctionName(), e.AsCall().Args(); function {
	case operators.Index:
		if args[1].Kind() == ast.LiteralKind {
			f.isSet(e)
		}
	case operators.In:
		f.membership(args[0], args[1])
	case operators.Equals, operators.NotEquals:
		f.equality(args[0], args[1])
		if function == operators.Equals && isNull(args[1]) && args[0].Kind() == ast.SelectKind {
			f.add(premise{test: f.text(e), slip: true, never: fmt.Sprintf("%s was never true, because a missing field is not null: write !has(%s)", f.text(e), f.text(args[0]))})
		}
	case operators.Less, operators.LessEquals, operators.Greater, operators.GreaterEquals:
		f.comparison(args[0], args[1])
	case "startsWith", "endsWith", "contains", "matches":
		f.namePattern(e)
	case "orValue":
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
		f.found[len(f.found)-1].awaited = isTestedForEmptiness(e)
	case operators.Exists:
		f.add(premise{test: f.text(e), never: f.text(e) + " was never true", notYet: f.text(e) + " had not been true yet", awaited: true})
	}
}

// isTestedForEmptiness reports whether the size of a list is compared with 0, which is another way to write exists.
func isTestedForEmptiness(list ast.NavigableExpr) bool {
	size, ok := list.Parent()
	if !ok || size.Kind() != ast.CallKind || size.AsCall().FunctionName() != "size" {
		return false
	}
	comparison, ok := size.Parent()
	if !ok {
		return false
	}
	args := argumentsOf(comparison, operators.Equals, operators.NotEquals, operators.Greater)
	return args != nil && args[1].Kind() == ast.LiteralKind && args[1].AsLiteral() == types.IntZero
}

// parent adds the premise that the field from which e selects is set, unless the expression allows for its absence.
func (f *premiseFinder) parent(e, operand ast.Expr, field string) {
	if isPresenceTest(e) {
		f.guarded = append(f.guarded, f.text(operand)+"."+field)
	}
	if operand.Kind() == ast.SelectKind && !slices.Contains(f.guarded, f.text(operand)) {
		f.isSet(operand)
	}
}

func (f *premiseFinder) isSet(e ast.Expr) {
	if f.classOf(e) != anOptional {
		f.add(premise{test: "dyn(" + f.text(e) + ") != null", never: f.text(e) + " was never set"})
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
		hint: func(run *recording) string { return keySuggestion(key, run.keysOf(r.kind)) },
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
		p.isUpToController = func(run *recording) bool { return p.hint(run) == "" }
		p.isDataKey = fieldName(operand) != "labels"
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
