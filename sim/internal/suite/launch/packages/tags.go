package packages

import (
	"context"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/inventory"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/child"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/goargs"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// suitesAmong returns the binaries of a module that would be simulated, without end-to-end suites. g has the user's flags.
func (p PackageLister) suitesAmong(ctx context.Context, m *inventory.SourceModule, all []*inventory.TestBinary, g goargs.GoTestArgs) (found []*inventory.TestBinary) {
	unknown := map[string][]*inventory.TestBinary{}
	for _, b := range all {
		switch {
		case b.IsEndToEnd() || b.NeedsCluster() || MatchesAny(p.Scope.RealEnvtest, filepath.Join(m.Dir, b.Dir)):
		case b.IsSuite() || MatchesAny(p.Scope.Listed, filepath.Join(m.Dir, b.Dir)):
			found = append(found, b)
		default:
			tags := joinTags(g.Tags(), b.Tags)
			unknown[tags] = append(unknown[tags], b)
		}
	}
	for _, tags := range slices.Sorted(maps.Keys(unknown)) { // a helper in another module may import envtest
		flags := append([]string{"-C", m.Dir, "-tags=" + tags}, g.Only("mod", "modfile")...)
		var folders []string
		for _, b := range unknown[tags] {
			folders = append(folders, b.String())
		}
		listed, _ := p.ListWithDeps(ctx, flags, folders) // go test reports the error to a user who passes these tags
		importPaths := Classify(listed, SimulationScope{}, nil).Suites
		for _, b := range unknown[tags] {
			if slices.Contains(importPaths, path.Join(m.Path, b.Dir)) {
				found = append(found, b)
			}
		}
	}
	return found
}

// joinTags returns the value of -tags for the union of some lists.
func joinTags(lists ...[]string) string {
	return strings.Join(slices.Compact(slices.Sorted(slices.Values(slices.Concat(lists...)))), ",")
}

// SelectSuites returns the arguments of the go test commands that together run all suites of the module in a folder. Their
// tags add no end-to-end suite. There is no command if there is no suite, and one unless tags conflict.
func SelectSuites(ctx context.Context, dir string) [][]string {
	settings, _ := ReadSettings(dir, "") // vmreplay test reports the error
	p := PackageLister{ProcessStarter: child.ProcessStarter{Env: os.Environ()}, Scope: SimulationScope{RealEnvtest: settings.RealEnvtest, Listed: settings.Simulate}}
	m := inventory.Read(dir, nil, inventory.IsOutsideWildcards)
	all := m.Binaries()
	found := p.suitesAmong(ctx, m, all, goargs.GoTestArgs{})
	if len(found) == 0 {
		return nil
	}
	var union []string
	var wanted []*inventory.TestBinary
	for _, b := range found {
		if !slices.ContainsFunc(found, func(other *inventory.TestBinary) bool { return extends(other, b) }) {
			wanted = append(wanted, b)
			union = append(union, b.Tags...)
		}
	}
	if len(union) == 0 {
		return [][]string{{"./..."}}
	}
	if suitsAll(m, all, wanted, union) {
		return [][]string{{"-tags", joinTags(union), "./..."}}
	}
	packages := map[string][]string{}
	for _, b := range wanted {
		if tags := joinTags(b.Tags); tags != "" {
			packages[tags] = append(packages[tags], b.String())
		}
	}
	commands := [][]string{{"./..."}}
	for _, tags := range slices.Sorted(maps.Keys(packages)) {
		commands = append(commands, append([]string{"-tags", tags}, packages[tags]...))
	}
	return commands
}

// extends reports whether a binary has all test files of another, and more.
func extends(larger, smaller *inventory.TestBinary) bool {
	isMissing := func(f *source.ModuleFile) bool { return !slices.Contains(larger.Tests, f) }
	return len(larger.Tests) > len(smaller.Tests) && !slices.ContainsFunc(smaller.Tests, isMissing)
}

// suitsAll reports whether one list of tags gives each wanted binary exactly its test files, and adds no end-to-end test.
// Further files may not compile, as when each of two tags has its own TestMain.
func suitsAll(m *inventory.SourceModule, all, wanted []*inventory.TestBinary, tags []string) bool {
	for _, b := range all {
		for _, f := range b.Tests {
			isBuilt := m.Builds(f, tags)
			isLive := b.IsEndToEnd() || b.NeedsCluster()
			if isBuilt && !m.Builds(f, nil) && isLive {
				return false
			}
			if slices.ContainsFunc(wanted, func(w *inventory.TestBinary) bool { return w.Dir == b.Dir && slices.Contains(w.Tests, f) != isBuilt }) {
				return false
			}
		}
	}
	return true
}

// SuitesOfModule returns the folders of the suites in the module around a folder, under any build tags.
func (p PackageLister) SuitesOfModule(ctx context.Context, dir string) (dirs []string) {
	m := inventory.Read(suite.ModuleOf(dir).Dir, nil, inventory.IsOutsideWildcards)
	for _, b := range p.Quiet().suitesAmong(ctx, m, m.Binaries(), goargs.GoTestArgs{}) {
		dirs = append(dirs, userfile.RealPath(filepath.Join(m.Dir, b.Dir)))
	}
	return dirs
}
