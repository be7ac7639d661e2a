package gocode

import (
	"go/ast"
	"go/token"
	"regexp"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
)

// A Flag is a command-line flag that the program's source declares.
type Flag struct {
	Name, Usage string
	// Type is "Bool", "String", "Int" or "Duration".
	Type string
	// Zero reports that the default is false, empty or 0, or that the source does not spell it out.
	Zero bool
}

// flagFunction matches the functions of the packages flag and pflag, such as String and BoolVarP.
var flagFunction = regexp.MustCompile(`^(Bool|String|Int|Duration)(Var)?(P)?$`)

// validFlag matches the name of a flag.
var validFlag = regexp.MustCompile(`^[a-zA-Z][\w.-]*$`)

// addFlagCall records a flag that is declared with flag, pflag or kingpin.
func (d *ProgramDeclarations) addFlagCall(call *ast.CallExpr) {
	method, isMethod := call.Fun.(*ast.SelectorExpr)
	if !isMethod {
		return
	}
	parts := flagFunction.FindStringSubmatch(method.Sel.Name)
	if parts == nil {
		return
	}
	args := call.Args
	if parts[2] != "" && len(args) > 0 { // the variable comes first
		args = args[1:]
	}
	if parts[3] != "" && len(args) > 1 { // the shorthand follows the name
		args = slices.Delete(slices.Clone(args), 1, 2)
	}
	switch len(args) {
	case 3:
		d.addFlag(Flag{Name: d.text(args[0]), Usage: d.text(args[2]), Type: parts[1], Zero: d.isZero(args[1])})
	case 0:
		d.addFlagChain(method.X, parts[1])
	}
}

// addFlagChain records a flag of kingpin, from the calls before its type in app.Flag(name, usage).Default(value).Bool().
func (d *ProgramDeclarations) addFlagChain(e ast.Expr, flagType string) {
	zero := true
	for {
		call, isCall := e.(*ast.CallExpr)
		if !isCall {
			return
		}
		switch name := source.ValueName(call.Fun); {
		case name == "Flag" && len(call.Args) == 2:
			d.addFlag(Flag{Name: d.text(call.Args[0]), Usage: d.text(call.Args[1]), Type: flagType, Zero: zero})
		case name == "Default" && len(call.Args) == 1:
			zero = d.text(call.Args[0]) == "false" || d.isZero(call.Args[0])
		}
		method, isMethod := call.Fun.(*ast.SelectorExpr)
		if !isMethod {
			return
		}
		e = method.X
	}
}

// addFlagLiteral records a flag of urfave/cli, such as cli.BoolFlag{Name: "gears"}.
func (d *ProgramDeclarations) addFlagLiteral(literal *ast.CompositeLit) {
	if flagType, is := strings.CutSuffix(source.ValueName(literal.Type), "Flag"); is && flagFunction.MatchString(flagType) {
		d.addFlag(Flag{Name: d.text(field(literal, "Name")), Usage: d.text(field(literal, "Usage")), Type: flagType, Zero: d.isZero(field(literal, "Value"))})
	}
}

func (d *ProgramDeclarations) addFlag(f Flag) {
	if validFlag.MatchString(f.Name) && !slices.ContainsFunc(d.Flags, func(other Flag) bool { return other.Name == f.Name }) {
		d.Flags, d.FlagAt[f.Name] = append(d.Flags, f), d.at
	}
}

// isZero reports whether a default value may be the zero value of its type. value may be nil.
func (d *ProgramDeclarations) isZero(value ast.Expr) bool {
	switch v := value.(type) {
	case *ast.BasicLit:
		return v.Value == "0" || v.Value == `""`
	case *ast.BinaryExpr: // a comparison may be false; a product such as 30 * time.Second is not 0
		return v.Op == token.EQL || v.Op == token.NEQ
	}
	return source.ValueName(value) != "true" && d.text(value) == ""
}
