package coverage

import (
	"go/ast"
	"go/token"
	"go/types"
	"reflect"
	"regexp"
	"strconv"
	"strings"
)

// values records where variables, fields and parameters get their values from.
type values struct {
	// assigned holds the expressions that are stored in each, in source order. For a variable that is
	// declared without a value, it holds the type.
	assigned map[types.Object][]ast.Expr
	// flags holds the command-line flag that a call such as flag.BoolVar binds to each.
	flags map[types.Object]string
	// jsonNames holds the names of fields in JSON.
	jsonNames map[types.Object]string
}

func collectValues(p *Program) values {
	c := valueCollector{p, values{assigned: map[types.Object][]ast.Expr{}, flags: map[types.Object]string{}, jsonNames: map[types.Object]string{}}}
	for _, f := range p.files {
		ast.Inspect(f.syntax, c.visit)
	}
	return c.values
}

type valueCollector struct {
	program *Program
	values
}

func (c valueCollector) visit(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.AssignStmt:
		for i, target := range n.Lhs {
			c.assign(target, n.Rhs[min(i, len(n.Rhs)-1)])
		}
	case *ast.ValueSpec:
		for i, name := range n.Names {
			if len(n.Values) == 0 {
				c.assign(name, n.Type)
			} else {
				c.assign(name, n.Values[min(i, len(n.Values)-1)])
			}
		}
	case *ast.RangeStmt:
		c.assign(n.Value, n.X)
	case *ast.KeyValueExpr:
		if field, is := c.program.object(n.Key).(*types.Var); is && field.IsField() {
			c.assign(n.Key, n.Value)
		}
	case *ast.CallExpr:
		c.pass(n)
	case *ast.Field:
		if n.Tag != nil && len(n.Names) == 1 {
			name, _, _ := strings.Cut(reflect.StructTag(stringValue(n.Tag)).Get("json"), ",")
			c.jsonNames[c.program.object(n.Names[0])] = name
		}
	}
	return true
}

func (c valueCollector) assign(target, value ast.Expr) {
	if v, is := c.program.object(target).(*types.Var); is && value != nil {
		c.assigned[v] = append(c.assigned[v], value)
	}
}

// These patterns match the functions of the packages flag and pflag that bind a variable, and that return one.
var (
	bindsFlag   = regexp.MustCompile(`^(Bool|String|U?[Ii]nt|Float|Duration)\w*VarP?$`)
	returnsFlag = regexp.MustCompile(`^(Bool|String|U?[Ii]nt|Float|Duration)(32|64|Slice)?P?$`)
)

// pass records the arguments of a call as the values of its parameters.
func (c valueCollector) pass(call *ast.CallExpr) {
	if len(call.Args) >= 4 && bindsFlag.MatchString(nameOf(call.Fun)) {
		if address, is := call.Args[0].(*ast.UnaryExpr); is && c.program.object(address.X) != nil {
			c.flags[c.program.object(address.X)] = c.program.constant(call.Args[1])
		}
	}
	function, is := c.program.object(call.Fun).(*types.Func)
	if !is || function.Signature().Params().Len() == 0 {
		return
	}
	params := function.Signature().Params()
	for i, arg := range call.Args {
		param := params.At(min(i, params.Len()-1))
		c.assigned[param] = append(c.assigned[param], arg)
	}
}

// nameOf returns the last identifier of a name such as ctrl.Request or *Typed[T], or "".
func nameOf(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.Ident:
		return e.Name
	case *ast.SelectorExpr:
		return e.Sel.Name
	case *ast.StarExpr:
		return nameOf(e.X)
	case *ast.IndexExpr:
		return nameOf(e.X)
	case *ast.IndexListExpr:
		return nameOf(e.X)
	}
	return ""
}

// stringValue returns the value of a string literal, or "".
func stringValue(e ast.Expr) string {
	if literal, is := e.(*ast.BasicLit); is && literal.Kind == token.STRING {
		text, _ := strconv.Unquote(literal.Value) // the parser has checked it
		return text
	}
	return ""
}

// constant returns the value of a string literal or of one of the program's string constants, or "".
func (p *Program) constant(e ast.Expr) string {
	if named, is := p.object(e).(*types.Const); is {
		text, _ := strconv.Unquote(named.Val().ExactString()) // it fails for other types
		return text
	}
	return stringValue(e)
}
