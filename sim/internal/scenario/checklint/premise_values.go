package checklint

import (
	"fmt"
	"slices"
	"strings"

	"github.com/google/cel-go/common/ast"
	"github.com/google/cel-go/common/operators"
	"github.com/google/cel-go/common/types"
)

// membership adds the premises of the operator in.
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
		f.add(premise{
			test: same, onlyIf: fmt.Sprintf("dyn(%s) != null && dyn(%s) != null", a, b), slip: true,
			never: fmt.Sprintf("%s never had the type of %s: correct the value, or convert both with string()", a, b),
		})
	}
}

func isNull(e ast.Expr) bool { return e.Kind() == ast.LiteralKind && e.AsLiteral() == types.NullValue }

// fallback adds the premise that the default of orValue has the type of the field. Otherwise a comparison would fit
// only the default, as in x.?replicas.orValue("") == "1".
func (f *premiseFinder) fallback(optional, value ast.Expr) {
	of, _ := f.typeOf(optional)
	if is := classes[of.Kind()]; differ(is, f.classOf(value)) {
		f.add(premise{test: "false", slip: true, never: fmt.Sprintf("%s is %s, but its default %s is %s", f.text(optional), is, f.text(value), f.classOf(value))})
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
	defer f.selector(field, value) // after the premise of the spelling, which allowAbsent does not excuse
	p := premise{
		test: fmt.Sprintf("dyn(%s) == %q", f.text(field), value), never: fmt.Sprintf("%s was never %q", f.text(field), value), needsHint: true, slip: true,
		remedy: "; if that is meant, wrap the field in dyn()",
		hint:   func(run *recording) string { return misspelling(value, run.valuesOf(f.reads, name)) },
	}
	if allowed := f.enumOf(field); slices.Contains(allowed, value) {
		return
	} else if allowed != nil {
		p.hint = func(*recording) string { return " (the schema allows " + strings.Join(allowed, ", ") + ")" }
	}
	f.add(p)
}

// selector adds the premise that some object has had a label or a name to which the expression compares. Such a comparison
// selects the objects that the check is about, so no other part of the check matters if it selects none. An object that the
// expression does not read serves too: a check may well demand that a replica never gets the label of the primary.
func (f *premiseFinder) selector(field ast.Expr, value string) {
	path := field
	if argumentsOf(field, "orValue") != nil {
		path = field.AsCall().Target()
	}
	parent, name, _ := selection(path)
	isLabel := fieldName(parent) == "labels"
	if !isLabel && !f.isNameOfItem(path) {
		return
	}
	p := premise{test: fmt.Sprintf("dyn(%s) == %q", f.text(field), value), never: fmt.Sprintf("%s was never %q", f.text(field), value)}
	p.isUpToController = func(*recording) bool { return true } // equality finds a misspelled value
	if isLabel {
		p.holdsElsewhere = func(run *recording) bool { return slices.Contains(run.labelValues(f.reads, name), value) }
		p.hint = func(run *recording) string { return suggestion(value, run.labelValues(f.reads, name), "the run had") }
	}
	f.add(p)
}

// isNameOfItem reports whether a node selects the name of an object within a loop.
func (f *premiseFinder) isNameOfItem(e ast.Expr) bool {
	parent, name, ok := selection(e)
	return ok && name == "name" && fieldName(parent) == "metadata" && len(f.loops) > 0
}

// namePattern is selector for a call such as p.metadata.name.matches("^web"). A negated call only sets some objects aside,
// which need not exist.
func (f *premiseFinder) namePattern(call ast.NavigableExpr) {
	operands := call.AsCall().Args()
	if call.AsCall().IsMemberFunction() {
		operands = append([]ast.Expr{call.AsCall().Target()}, operands...)
	}
	if len(operands) != 2 || !f.isNameOfItem(operands[0]) || operands[1].Kind() != ast.LiteralKind {
		return
	}
	if around, ok := call.Parent(); ok && argumentsOf(around, operators.LogicalNot) != nil {
		return
	}
	text := f.text(call)
	f.add(premise{test: text, never: text + " was never true", isUpToController: func(*recording) bool { return true }})
}

// enumOf returns the values to which the schema limits a field, or nil.
func (f *premiseFinder) enumOf(field ast.Expr) (allowed []string) {
	if args := argumentsOf(field, "orValue"); len(args) == 1 {
		allowed = f.enumOf(field.AsCall().Target())
		if fallback, _ := stringOf(args[0]); allowed != nil && fallback != "" {
			allowed = append(allowed, fallback)
		}
		return allowed
	}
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
