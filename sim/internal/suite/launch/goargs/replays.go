package goargs

import (
	"fmt"
	"slices"
	"strings"
)

// replayBuildFlags are the user's flags that such a build keeps. They select code or tests, and write no file.
var replayBuildFlags = append(strings.Fields("p asmflags pgo toolexec trimpath overlay run skip short timeout"), LoadFlags...)

// PackageOfFiles is the import path of the files that a command names in place of a package.
const PackageOfFiles = "command-line-arguments"

// HaveSameTests reports whether two lists of build flags differ at most in -race.
func HaveSameTests(a, b []string) bool {
	isRace := func(flag string) bool { return flag == RaceFlag }
	return slices.Equal(slices.DeleteFunc(slices.Clone(a), isRace), slices.DeleteFunc(slices.Clone(b), isRace))
}

// ForReplays returns the arguments that build some packages only for the replay of their saved findings.
func (g GoTestArgs) ForReplays(packages []string, withDetector bool) GoTestArgs {
	g.flags = slices.DeleteFunc(slices.Clone(g.flags), func(f goFlag) bool { return !slices.Contains(replayBuildFlags, f.name) })
	g.flags = append(g.flags, goFlag{"race", fmt.Sprint(withDetector)}, goFlag{"vet", "off"})
	if g.HasAny("coverprofile") { // GOFLAGS names the profile of the tests, which must stay
		g.flags = append(g.flags, goFlag{"coverprofile", ""})
	}
	if packages[0] != PackageOfFiles {
		g.Packages = packages
	}
	return g
}
