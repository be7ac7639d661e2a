package discover

import (
	"maps"
	"slices"
	"strings"
)

// MissingVariables returns the environment variables without a value that the last lines of a program's output name.
// The output is that of a program that has exited. A variable is recognized by its form, as in "CLUSTER_NAME".
func MissingVariables(o *Operator, output []string) []string {
	names := map[string]bool{}
	for _, line := range output[max(0, len(output)-maxComplaint):] {
		for word := range strings.FieldsFuncSeq(line, func(r rune) bool { return !isVariableCharacter(r) }) {
			if word[0] >= 'A' && word[0] <= 'Z' && word == strings.ToUpper(word) && strings.Contains(word, "_") && o.Pod.Env[word] == "" {
				names[word] = true
			}
		}
	}
	return slices.Sorted(maps.Keys(names))
}

func isVariableCharacter(r rune) bool {
	return r == '_' || r >= '0' && r <= '9' || r >= 'A' && r <= 'Z' || r >= 'a' && r <= 'z'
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
