package racegate

import (
	"fmt"
	"go/build"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/diff/specs"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/findings"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/goargs"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/packages"
	"github.com/vmreplay/vmreplay/sim/internal/util/abridge"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// maxNamedFolders bounds the note about the tests that are left out.
const maxNamedFolders = 5

// noteTestsLeftOut names the new and edited tests that none of the built suites has.
//
// Most of those are outside the search by the user's choice: unit tests beside envtest suites, or tests behind a build tag. A change of
// them passes with a note. But if the user has asked to simulate a package, and vmreplay has left it out because it takes the package
// for end-to-end tests, there is no verdict until the user has said what the package is.
func (g *gate) noteTestsLeftOut(collector *findings.SuiteCollector, built []*suite.BuiltSuite) {
	here := userfile.RealPath(".")
	settings, _ := packages.ReadSettings(here, "") // the listing or the build has reported an error
	args := g.options.Args
	if g.options.Command != nil { // its patterns are unknown
		args = []string{"all"}
	}
	scope := newRequestedScope(args, here, settings, built)
	scope.hasAll = scope.hasAll || g.options.Simulate
	var left []string
	edited := g.change.editedTestFiles()
	for _, dir := range slices.Sorted(maps.Keys(edited)) {
		name := suite.RelativeTo(here, dir)
		isBuilt := func(file string) bool {
			return slices.ContainsFunc(built, func(s *suite.BuiltSuite) bool { return isInSuite(file, s) })
		}
		files := slices.DeleteFunc(edited[dir], isBuilt)
		if slices.ContainsFunc(files, scope.losesAsEndToEnd) {
			collector.NoteGap(fmt.Sprintf("the change edits tests of %s, which no wildcard selects, because they may be end-to-end tests: "+
				"name that package and pass --simulate, or, if it cannot be simulated, list it under realEnvtest in vmreplay.yaml", name))
		} else if len(files) > 0 {
			left = append(left, name)
		}
	}
	if len(left) > 0 {
		collector.NoteChange("the change edits tests that this command does not search, in " + abridge.Join(left, ", ", maxNamedFolders))
	}
}

// editedTestFiles returns, by their folders, the test files of the working tree whose package's tests the change edits or adds to.
func (c *change) editedTestFiles() map[string][]string {
	edited := map[string][]string{}
	for _, file := range c.files {
		if source.IsTest(file) && userfile.Exists(file) && !isVendored(file) {
			edited[filepath.Dir(file)] = append(edited[filepath.Dir(file)], file)
		}
	}
	maps.DeleteFunc(edited, func(dir string, _ []string) bool {
		return !specs.CompareTests(testFilesIn(c.placeIn(c.base, dir)), testFilesIn(dir)).ChangesCode
	})
	return edited
}

func isInSuite(file string, s *suite.BuiltSuite) bool {
	tags := goargs.Parse(s.BuildFlags).Tags()
	if s.DetectsDataRaces() {
		tags = append(tags, "race")
	}
	return userfile.RealPath(s.Dir) == filepath.Dir(file) && isBuiltWith(file, tags)
}

func isBuiltWith(file string, tags []string) bool {
	settings := build.Default
	settings.BuildTags = tags
	matches, _ := settings.MatchFile(filepath.Split(file)) // a file with a malformed header is not built
	return matches
}

// A requestedScope says which packages a command asks to simulate even without envtest.
type requestedScope struct {
	packages.ProjectSettings
	// hasAll reports that the command simulates packages that vmreplay.yaml does not list.
	hasAll bool
	// patterns are absolute. A wildcard of import paths stands for the whole module.
	patterns, tags []string
}

// newRequestedScope takes the arguments of go test, and the folder in which it starts.
func newRequestedScope(args []string, dir string, settings packages.ProjectSettings, built []*suite.BuiltSuite) requestedScope {
	given := goargs.Parse(args)
	scope := requestedScope{ProjectSettings: settings, tags: given.Tags()}
	for _, s := range built {
		scope.tags = append(scope.tags, goargs.Parse(s.BuildFlags).Tags()...)
		if s.NoCluster && !packages.MatchesAny(settings.Simulate, s.Dir) {
			scope.hasAll = true
		}
	}
	for _, pattern := range given.Packages {
		switch {
		case build.IsLocalImport(pattern):
			scope.patterns = append(scope.patterns, filepath.Join(dir, pattern))
		case strings.HasSuffix(pattern, "/..."), pattern == "all", pattern == "work":
			scope.patterns = append(scope.patterns, suite.ModuleOf(dir).Dir+"/...")
		}
	}
	return scope
}

// losesAsEndToEnd reports whether the command would simulate a test file, if it did not look like an end-to-end test.
func (s requestedScope) losesAsEndToEnd(file string) bool {
	dir := filepath.Dir(file)
	isRequested := s.hasAll || packages.MatchesAny(s.Simulate, dir)
	isSelected := packages.MatchesAny(s.patterns, dir) && isBuiltWith(file, s.tags)
	return isRequested && isSelected && packages.IsEndToEnd(dir, s.tags) && !packages.MatchesAny(s.RealEnvtest, dir)
}
