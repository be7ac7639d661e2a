package buildfiles

import (
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/commandline"
)

// A makefile holds the explicit rules of a Makefile. Conditionals, includes and functions are not evaluated.
type makefile struct {
	text  string
	rules map[string]*makeRule
}

type makeRule struct{ prerequisites, recipe []string }

func parseMakefile(text string) *makefile {
	m := &makefile{text: text, rules: map[string]*makeRule{}}
	var current []*makeRule
	for line := range strings.Lines(strings.ReplaceAll(text, "\\\n", " ")) {
		if strings.HasPrefix(line, "\t") {
			for _, rule := range current {
				rule.recipe = append(rule.recipe, line)
			}
			continue
		}
		line, _, _ = strings.Cut(line, "#")
		targets, prerequisites, isRule := strings.Cut(line, ":")
		if !isRule || strings.Contains(line, "=") {
			continue
		}
		current = nil
		for target := range strings.FieldsSeq(targets) {
			if m.rules[target] == nil {
				m.rules[target] = &makeRule{}
			}
			m.rules[target].prerequisites = append(m.rules[target].prerequisites, strings.Fields(prerequisites)...)
			current = append(current, m.rules[target])
		}
	}
	return m
}

// commandsOf returns the recipe lines that the calls of make among some shell lines run, in the order in which they run.
func (m *makefile) commandsOf(lines []string) (all []string) {
	done := map[string]bool{}
	var call func(line, variables string)
	var build func(target, variables string)
	build = func(target, variables string) {
		rule := m.rules[target]
		if rule == nil || done[target] {
			return
		}
		done[target] = true
		for _, prerequisite := range rule.prerequisites {
			build(prerequisite, variables)
		}
		for _, line := range rule.recipe {
			all = append(all, expandPaths(variables, line))
			call(line, variables)
		}
	}
	call = func(line, variables string) {
		for _, args := range commandline.Commands(line) {
			at := slices.IndexFunc(args, func(arg string) bool { return strings.EqualFold(strings.Trim(arg, "@$(){}"), "make") })
			if at < 0 {
				continue
			}
			// An argument such as OVERLAY=prod overrides the Makefile, and the first definition of a variable counts.
			overridden := strings.Join(args, "\n") + "\n" + variables
			for _, target := range args[at+1:] {
				build(target, overridden)
			}
		}
	}
	for _, line := range lines {
		call(line, m.text)
	}
	return all
}

// maxVariableDepth is how many levels of variables that refer to other variables are expanded.
const maxVariableDepth = 4

// expandPaths expands the variables in the arguments of a recipe line. It keeps an argument that has no known value,
// and the first word of each command, so that $(KUBECTL) can be recognized whatever its value is.
func expandPaths(variables, line string) string {
	args := strings.Fields(line)
	for i, arg := range args {
		if i == 0 || slices.Contains([]string{"|", "&&", ";"}, args[i-1]) {
			continue
		}
		for range maxVariableDepth {
			arg = expandBuildVariables(variables, arg)
		}
		if !strings.Contains(arg, "$") {
			args[i] = arg
		}
	}
	return strings.Join(args, " ")
}
