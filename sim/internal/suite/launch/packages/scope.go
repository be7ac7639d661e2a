package packages

import (
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/inventory"
)

// A SimulationScope says which packages run in the simulation. Its folders are absolute, and each may end in "/...".
type SimulationScope struct {
	// RealEnvtest lists the folders that are never simulated, and Listed those that are simulated even without envtest.
	RealEnvtest, Listed []string
	// All is the value of --simulate.
	All bool
	// Implied is set for a search that has found no other suite. It includes all packages but end-to-end tests.
	Implied bool
	// SkipsOthers reports that the packages outside the simulation do not run at all.
	SkipsOthers bool
}

// includes reports whether a package without envtest is simulated in a build with some tags.
func (s SimulationScope) includes(p GoListEntry, tags []string) bool {
	isRequested := s.All || MatchesAny(s.Listed, p.Dir)
	switch {
	case !isRequested && !s.Implied, MatchesAny(s.RealEnvtest, p.Dir):
		return false
	case s.SkipsOthers && IsEndToEnd(p.Dir, tags):
		// Such tests start programs like docker, which the simulation does not fully confine, so no wildcard makes them run.
		return isRequested && p.isNamed()
	}
	return true
}

// isNamed reports whether a pattern without a wildcard matches the package.
func (l GoListEntry) isNamed() bool {
	return slices.ContainsFunc(l.Match, func(pattern string) bool {
		return !strings.Contains(pattern, "...") && pattern != "all" && pattern != "work"
	})
}

// IsEndToEnd reports whether a folder has end-to-end tests. The module's name counts, because they often have their own.
func IsEndToEnd(dir string, tags []string) bool {
	module := suite.ModuleOf(dir)
	binary := inventory.TestBinary{Dir: path.Join(module.Path, suite.RelativeTo(filepath.Dir(module.Dir), dir)), Tags: tags}
	return binary.IsEndToEnd()
}

// MatchesAny reports whether dir is one of some absolute folders, each of which may end in "/...".
func MatchesAny(patterns []string, dir string) bool {
	return slices.ContainsFunc(patterns, func(pattern string) bool { return matchesFolder(pattern, dir) })
}
