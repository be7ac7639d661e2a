package buildfiles

import (
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// TestVariables are the environment variables with which "make test" runs the tests of a module.
type TestVariables struct {
	// Fixed holds those whose values the Makefile spells out.
	Fixed map[string]string
	// Computed names those whose values only make can tell, for example because a command prints them.
	Computed []string
}

var (
	// startsTests matches the start of a command that runs Go tests.
	startsTests = regexp.MustCompile(`(?i)(?:\bgo|\$[({]GO[)}]) +test\b|\$[({](?:ginkgo|gotestsum)[)}]|\b(?:ginkgo|gotestsum)\s`)
	// shellAssignment matches NAME=VALUE in a recipe. Calls of make's functions may be nested once.
	shellAssignment = regexp.MustCompile(`(?:^|[\s@;&(])([A-Z_][A-Z0-9_]*)=((?:"[^"]*"|'[^']*'|\$+\((?:[^()]|\([^()]*\))*\)|[^\s;&"'])*)`)
	// exportedVariable matches an export for all targets, or for the target test.
	exportedVariable = regexp.MustCompile(`^ *(?:test *: *)?export +([A-Z_][A-Z0-9_]*)[ \t]*(?:[?:]*=([^#]*))?$`)
	// toolVariable matches the variables that vmreplay does not need, and those that a CI job has its own values for.
	toolVariable = regexp.MustCompile(`^(?:KUBEBUILDER_ASSETS|PATH|SHELL|GO(?:BIN|PATH|ROOT|OS|ARCH|TOOLCHAIN|PROXY|CACHE|MODCACHE|111MODULE))$`)
)

// TestVariablesOf reads the Makefile of a module, which need not exist. It runs nothing.
func TestVariablesOf(module string) TestVariables {
	content, _ := os.ReadFile(filepath.Join(module, "Makefile")) // without a Makefile, the tests get no variables
	text := strings.ReplaceAll(string(content), "\\\n", " ")
	commands := parseMakefile(text).commandsOf([]string{"make test"})
	if !slices.ContainsFunc(commands, startsTests.MatchString) {
		return TestVariables{}
	}
	values := exportedVariables(text)
	maps.Copy(values, assignedBeforeTests(commands))
	found := TestVariables{Fixed: map[string]string{}}
	expand := makeExpander(text)
	for _, name := range slices.Sorted(maps.Keys(values)) {
		value := withoutQuotes(strings.TrimSpace(expand(values[name])))
		switch {
		case toolVariable.MatchString(name):
		case strings.ContainsAny(value, "$`"):
			found.Computed = append(found.Computed, name)
		default:
			found.Fixed[name] = value
		}
	}
	return found
}

// exportedVariables returns the values before their expansion. That of an export under a condition is unknown.
func exportedVariables(makefile string) map[string]string {
	values := map[string]string{}
	conditions := 0
	for line := range strings.Lines(makefile) {
		line, _, _ = strings.Cut(strings.TrimRight(line, "\r\n"), "#")
		keyword, _, _ := strings.Cut(strings.TrimSpace(line), " ")
		found := exportedVariable.FindStringSubmatch(line)
		switch {
		case slices.Contains([]string{"ifeq", "ifneq", "ifdef", "ifndef"}, keyword):
			conditions++
		case keyword == "endif":
			conditions--
		case found == nil:
		case conditions > 0:
			values[found[1]] = unknownValue
		case strings.Contains(line, "="):
			values[found[1]] = found[2]
		default:
			values[found[1]] = "$(" + found[1] + ")"
		}
	}
	return values
}

// assignedBeforeTests returns the variables that recipes set in the lines that run tests. The value is unknown if two lines differ.
func assignedBeforeTests(commands []string) map[string]string {
	values := map[string]string{}
	for _, command := range commands {
		start := startsTests.FindStringIndex(command)
		if start == nil {
			continue
		}
		for _, found := range shellAssignment.FindAllStringSubmatch(command[:start[0]], -1) {
			name := found[1]
			value := found[2]
			if earlier, isSet := values[name]; isSet && earlier != value {
				value = unknownValue
			}
			values[name] = value
		}
	}
	return values
}
