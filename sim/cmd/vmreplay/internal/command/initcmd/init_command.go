package initcmd

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/command/initcmd/testtarget"
	"github.com/vmreplay/vmreplay/sim/internal/suite/inventory"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/packages"
	"github.com/vmreplay/vmreplay/sim/internal/util/shellword"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// A suiteCommand is a call of vmreplay test for the suites of a module, without the flags that say what to do with them.
type suiteCommand struct {
	// inFolder holds the flag -C, unless the command starts in the module or wraps another command.
	inFolder []string
	// tests are the arguments of go test, or "--" and the command to wrap.
	tests []string
}

// args returns the arguments of vmreplay, with some further flags.
func (c suiteCommand) args(flags ...string) []string {
	return slices.Concat([]string{"test"}, c.inFolder, []string{"--suites"}, flags, c.tests)
}

// line returns the command for a shell, with some further flags.
func (c suiteCommand) line(flags ...string) string {
	return "vmreplay " + shellword.Join(c.args(flags...))
}

// commandFor returns the command that runs the suites of the module in a folder. It wraps the chosen targets of make, if there
// are any. Otherwise it uses the selections, each of which holds arguments of go test.
func commandFor(folder string, choice testtarget.TargetChoice, selections [][]string) suiteCommand {
	var inFolder []string
	if folder != "." {
		inFolder = []string{"-C", folder}
	}
	goTests := func(selections [][]string) (steps []string) {
		for _, args := range selections {
			steps = append(steps, shellword.Join(slices.Concat([]string{"go", "test"}, inFolder, args)))
		}
		return steps
	}
	// One vmreplay test wraps all builds, and so knows whether any of them has replayed a saved finding.
	inShell := func(script string) suiteCommand { return suiteCommand{tests: []string{"--", "sh", "-c", script}} }
	runMake := slices.Concat([]string{"make"}, inFolder, choice.Targets)
	switch {
	case len(choice.Targets) > 0 && len(choice.LeftOut) == 0:
		return suiteCommand{tests: append([]string{"--"}, runMake...)}
	case len(choice.Targets) > 0: // the job must also fail if make ends before its tests
		steps := append([]string{shellword.Join(runMake)}, goTests(selectionsOf(choice.LeftOut))...)
		return inShell(strings.Join(steps, " && "))
	case len(selections) == 0:
		return suiteCommand{inFolder: inFolder, tests: []string{"./..."}}
	case len(selections) == 1:
		return suiteCommand{inFolder: inFolder, tests: selections[0]}
	}
	return inShell(strings.Join(goTests(selections), "; "))
}

// selectionsOf returns the arguments of go test for some suites, with one selection for each list of build tags.
func selectionsOf(suites []*inventory.TestBinary) (selections [][]string) {
	positions := map[string]int{}
	for _, suite := range suites {
		tags := strings.Join(suite.Tags, ",")
		if _, isKnown := positions[tags]; !isKnown {
			positions[tags] = len(selections)
			var flags []string
			if tags != "" {
				flags = []string{"-tags", tags}
			}
			selections = append(selections, flags)
		}
		selections[positions[tags]] = append(selections[positions[tags]], suite.String())
	}
	return selections
}

// suitesOf returns the test binaries of a module that run in the simulation.
func suitesOf(ctx context.Context, module string) []*inventory.TestBinary {
	settings, _ := packages.ReadSettings(module, "") // vmreplay test reports the error
	lister := packages.PackageLister{Scope: packages.SimulationScope{RealEnvtest: settings.RealEnvtest, Listed: settings.Simulate}}
	lister.Env = os.Environ()
	folders := lister.SuitesOfModule(ctx, module)
	all := inventory.Read(module, nil, inventory.IsOutsideWildcards).Binaries()
	return slices.DeleteFunc(slices.Clone(all), func(b *inventory.TestBinary) bool {
		if !slices.Contains(folders, userfile.RealPath(filepath.Join(module, b.Dir))) || b.IsEndToEnd() || b.NeedsCluster() {
			return true
		}
		// A folder may have unit tests under one list of tags, and its suite under another.
		return !b.IsSuite() && slices.ContainsFunc(all, func(other *inventory.TestBinary) bool { return other.Dir == b.Dir && other.IsSuite() })
	})
}
