package discover

import (
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/gocode"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/workloads"
)

// VariableValues proposes values for an environment variable by the rules of FlagValues: first those that the
// repository's other workloads set, and then one that fits the name. Arg has the form NAME=VALUE.
func VariableValues(o *Operator, name string) (all []FlagValue) {
	f := gocode.Flag{Name: strings.ToLower(name)}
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
	for _, w := range workloads.In(o.manifests) {
		for _, variable := range w.Container.Env {
			if variable.Name == name && len(all) < maxFlagValues-1 {
				add(variable.Value, "as in "+w.Object.From)
			}
		}
	}
	add(typicalFlagValue(f, o.Pod.Namespace), "from its name")
	return all
}
