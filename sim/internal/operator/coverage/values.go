package coverage

import (
	"go/ast"
	"go/token"
	"go/types"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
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
	// sections holds "spec" or "status" for the fields of the structs that are used as such.
	sections map[types.Object]string
	// constants holds the values of each declaration of string constants.
	constants [][]string
}

func collectValues(p *Codebase) values {
	c := &valueCollector{p, values{
		assigned: map[types.Object][]ast.Expr{}, flags: map[types.Object]string{},
		jsonNames: map[types.Object]string{}, sections: map[types.Object]string{},
	}}
	for _, f := range p.files {
		ast.Inspect(f.syntax, c.visit)
	}
	return c.values
}

type valueCollector struct {
	program *Codebase
	values
}

func (c *valueCollector) visit(n ast.Node) bool {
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
		c.addField(n)
	case *ast.GenDecl:
		c.addConstants(n)
	}
	return true
}

func (c *valueCollector) addField(f *ast.Field) {
	if f.Tag == nil || len(f.Names) != 1 || c.program.object(f.Names[0]) == nil {
		return
	}
	field := c.program.object(f.Names[0])
	name, _, _ := strings.Cut(reflect.StructTag(source.StringOf(f.Tag)).Get("json"), ",")
	c.jsonNames[field] = name
	if section, is := field.Type().Underlying().(*types.Struct); is && (name == "spec" || name == "status") {
		for member := range section.Fields() {
			c.sections[member] = name
		}
	}
}

func (c *valueCollector) addConstants(d *ast.GenDecl) {
	if d.Tok != token.CONST {
		return
	}
	byType := map[string][]string{} // a list of constants may mix several sets
	for _, spec := range d.Specs {
		declared := spec.(*ast.ValueSpec)
		for _, name := range declared.Names {
			byType[source.TypeName(declared.Type)] = append(byType[source.TypeName(declared.Type)], c.program.constant(name))
		}
	}
	for _, name := range slices.Sorted(maps.Keys(byType)) {
		c.constants = append(c.constants, byType[name])
	}
}

// DeclaredWith returns the values of the constants that are declared together with one of the given value, and
// have its type.
func (p *Codebase) DeclaredWith(value string) (all []string) {
	for _, group := range p.values.constants {
		if slices.Contains(group, value) {
			all = append(all, group...)
		}
	}
	return all
}

func (c *valueCollector) assign(target, value ast.Expr) {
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
func (c *valueCollector) pass(call *ast.CallExpr) {
	if len(call.Args) >= 4 && bindsFlag.MatchString(source.TypeName(call.Fun)) {
		if address, is := call.Args[0].(*ast.UnaryExpr); is && c.program.object(address.X) != nil {
			c.flags[c.program.object(address.X)] = c.program.constant(call.Args[1])
		}
	}
	function := c.program.object(call.Fun) // a function, or a variable that holds a function literal
	if function == nil {
		return
	}
	signature, is := function.Type().(*types.Signature)
	if !is || signature.Params().Len() == 0 {
		return
	}
	params := signature.Params()
	for i, arg := range call.Args {
		param := params.At(min(i, params.Len()-1))
		c.assigned[param] = append(c.assigned[param], arg)
	}
}

// constant returns the value of a string literal or of one of the program's string constants, or "".
func (p *Codebase) constant(e ast.Expr) string {
	if named, is := p.object(e).(*types.Const); is {
		text, _ := strconv.Unquote(named.Val().ExactString()) // it fails for other types
		return text
	}
	return source.StringOf(e)
}
