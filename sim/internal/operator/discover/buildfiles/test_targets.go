package buildfiles

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
)

// scaffoldedTargets are the prerequisites that kubebuilder gives the target test. They check the code, write files that
// projects commit, or download the real servers, so a simulated suite needs none of them.
var scaffoldedTargets = []string{"manifests", "generate", "fmt", "vet", "envtest", "setup-envtest"}

// plainTarget matches a name that needs no expansion by make, and no quotes in a shell.
var plainTarget = regexp.MustCompile(`^\w[\w./-]*$`)

// TargetsBeforeTests returns the project's own targets that "make test" builds before it runs the tests. Such a target may
// create what a suite reads and git ignores, such as the CRDs of another project. The Makefile need not exist.
func TargetsBeforeTests(module string) (targets []string) {
	content, _ := os.ReadFile(filepath.Join(module, "Makefile")) // without a Makefile, there are no targets
	m := parseMakefile(string(content))
	test := m.rules["test"]
	if test == nil {
		return nil
	}
	for _, name := range test.prerequisites {
		isOwn := m.rules[name] != nil && plainTarget.MatchString(name) && !slices.Contains(scaffoldedTargets, name)
		runsTests := slices.ContainsFunc(m.commandsOf([]string{"make " + name}), startsTests.MatchString)
		if isOwn && !runsTests {
			targets = append(targets, name)
		}
	}
	return targets
}
