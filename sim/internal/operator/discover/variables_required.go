package discover

import (
	"go/ast"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
)

// DeclaredVariables returns the environment variables that the program's source reads by a constant name, or names in a
// struct tag such as `env:"REGION"`. A run does not show all of them: the libraries for such tags copy the whole
// environment, and a process that crashes reports no reads.
func DeclaredVariables(o *Operator) []string { return o.declared().environment }

// addEnvironment records the variable that a syntax node reads.
func (d *declarations) addEnvironment(node ast.Node) {
	name := ""
	switch n := node.(type) {
	case *ast.Field:
		name, _, _ = strings.Cut(tagOf(n).Get("env"), ",")
	case *ast.CallExpr:
		if function := source.ValueName(n.Fun); len(n.Args) == 1 && (function == "Getenv" || function == "LookupEnv") {
			name = d.text(n.Args[0])
		}
	}
	if name != "" && !slices.Contains(d.environment, name) {
		d.environment = append(d.environment, name)
	}
}

// VariableValues proposes values for an environment variable by the rules of FlagValues: first those that the
// repository's other workloads set, and then one that fits the name. Arg has the form NAME=VALUE.
func VariableValues(o *Operator, name string) (all []FlagValue) {
	f := Flag{Name: strings.ToLower(name)}
	if isPath(f) {
		return nil
	}
	add := func(value, from string) {
		if value == "" || strings.ContainsAny(value[:1], "/~.$") {
			return
		}
		if v := (FlagValue{name + "=" + insideCluster(f, value), from}); !slices.ContainsFunc(all, func(known FlagValue) bool { return known.Arg == v.Arg }) {
			all = append(all, v)
		}
	}
	for _, w := range workloads(o.manifests) {
		for _, variable := range w.container.Env {
			if variable.Name == name && len(all) < maxFlagValues-1 {
				add(variable.Value, "as in "+w.object.From)
			}
		}
	}
	add(typicalFlagValue(f, o.Pod.Namespace), "from its name")
	return all
}
