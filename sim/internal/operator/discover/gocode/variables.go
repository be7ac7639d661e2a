package gocode

import (
	"go/ast"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
)

// addEnvironment records the variable that a syntax node reads.
func (d *ProgramDeclarations) addEnvironment(node ast.Node) {
	name := ""
	switch n := node.(type) {
	case *ast.Field:
		name, _, _ = strings.Cut(tagOf(n).Get("env"), ",")
	case *ast.CallExpr:
		if function := source.ValueName(n.Fun); len(n.Args) == 1 && (function == "Getenv" || function == "LookupEnv") {
			name = d.text(n.Args[0])
		}
	}
	if name != "" && !slices.Contains(d.Environment, name) {
		d.Environment = append(d.Environment, name)
	}
}
