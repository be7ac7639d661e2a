package packages

import (
	"cmp"
	"os"
	"path/filepath"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// A ShardScope says which part of a plain run a command takes. The zero value stands for the whole run.
type ShardScope struct {
	// Index counts from 1 to Count.
	Index, Count int
	// Divided holds the absolute patterns of the suites whose tests may run in different shards, and Undivided the exceptions.
	// Undivided alone stands for all other suites.
	Divided, Undivided []string `json:",omitempty"`
}

// MayDivide reports whether the user has asked to divide the suite in a folder. Otherwise the suite stays whole, because a test
// may pass or fail through what an earlier one has left behind.
func (s ShardScope) MayDivide(dir string) bool {
	if MatchesAny(s.Undivided, dir) {
		return false
	}
	if len(s.Divided) == 0 {
		return len(s.Undivided) > 0
	}
	return MatchesAny(s.Divided, dir)
}

// IsShard reports whether the command takes only a part.
func (s ShardScope) IsShard() bool { return s.Count > 0 }

// A Placement says where the tests of a package run.
type Placement struct {
	// Dir has no symbolic links.
	ImportPath, Dir string
	// Owner is the shard that replays the package's saved findings. It also runs all tests, unless IsDivided is set.
	Owner int
	// IsDivided reports that every shard runs a part of the package, if that is a suite.
	IsDivided bool
}

// smallPart decides which suites stay whole in any case: those with at most 1/smallPart of a shard's test code. Each shard of a divided
// suite links and sets it up again, which outweighs the better balance for a small one.
const smallPart = 8

// Place decides where each package of a command runs. Every shard gets the same answer, because the only measure of work is the
// size of the test files. Broken packages get no place, so that every shard reports them.
//
// A package keeps its place from an earlier command, because only the shard with a failure makes the command that reruns it.
// With onlyCompiles every suite counts as large, since ginkgo compiles one package at a time, which says nothing about its relative size.
func (s ShardScope) Place(all []GoListEntry, selected PackageSelection, earlier []Placement, onlyCompiles bool) (placed []Placement) {
	weigh := func(importPaths []string) (list []weighedPackage) {
		for _, l := range all {
			if !slices.Contains(importPaths, l.ImportPath) {
				continue
			}
			if i := slices.IndexFunc(earlier, func(p Placement) bool { return p.ImportPath == l.ImportPath }); i >= 0 {
				placed = append(placed, earlier[i])
				continue
			}
			list = append(list, weighedPackage{Placement{ImportPath: l.ImportPath, Dir: userfile.RealPath(l.Dir)}, sizeOfTests(l.Dir)})
		}
		return list
	}
	suites := weigh(selected.Suites)
	others := weigh(slices.Concat(selected.Ordinary, selected.OnRealEnvtest, selected.Untested))
	total := 0
	for _, p := range suites {
		total += p.weight
	}
	var whole, divided []weighedPackage
	for _, p := range suites {
		isLarge := onlyCompiles || p.weight*smallPart*s.Count > total
		p.IsDivided = isLarge && s.MayDivide(p.Dir)
		if p.IsDivided {
			divided = append(divided, p)
		} else {
			whole = append(whole, p)
		}
	}
	return slices.Concat(placed, s.deal(divided), s.deal(whole), s.deal(others))
}

type weighedPackage struct {
	Placement
	weight int
}

func (s ShardScope) deal(list []weighedPackage) (placed []Placement) {
	if len(list) == 0 {
		return nil
	}
	slices.SortFunc(list, func(a, b weighedPackage) int { return cmp.Compare(a.ImportPath, b.ImportPath) })
	var weights []int
	for _, p := range list {
		weights = append(weights, p.weight)
	}
	for i, owner := range wire.Deal(list[0].ImportPath, weights, s.Count) {
		list[i].Owner = owner
		placed = append(placed, list[i].Placement)
	}
	return placed
}

// sizeOfTests returns the bytes of a folder's test files, whatever their build constraints, and at least 1.
func sizeOfTests(dir string) int {
	size := 1
	entries, _ := os.ReadDir(dir) // go test reports the error
	for _, entry := range entries {
		if !source.IsTest(entry.Name()) {
			continue
		}
		if info, err := os.Stat(filepath.Join(dir, entry.Name())); err == nil {
			size += int(info.Size())
		}
	}
	return size
}

// Tested returns the packages that this shard tests.
func (s ShardScope) Tested(selected PackageSelection, placed []Placement) PackageSelection {
	return selected.without(placed, func(p Placement) bool {
		isEverywhere := p.IsDivided && slices.Contains(selected.Suites, p.ImportPath)
		return p.Owner != s.Index && !isEverywhere
	})
}

// Owned returns the packages whose saved findings this shard replays.
func (s ShardScope) Owned(selected PackageSelection, placed []Placement) PackageSelection {
	return selected.without(placed, func(p Placement) bool { return p.Owner != s.Index })
}

// without keeps the imports of all packages, so that every shard builds with the patches of a whole run.
func (s PackageSelection) without(placed []Placement, isRemoved func(Placement) bool) PackageSelection {
	removed := map[string]bool{}
	for _, p := range placed {
		removed[p.ImportPath] = isRemoved(p)
	}
	for _, list := range []*[]string{&s.Suites, &s.OnRealEnvtest, &s.Ordinary, &s.Untested} {
		*list = slices.DeleteFunc(slices.Clone(*list), func(importPath string) bool { return removed[importPath] })
	}
	return s
}

// InOrder returns the import paths of all selected packages, in the order in which go test prints them.
func (s *PackageSelection) InOrder(all []GoListEntry) (importPaths []string) {
	selected := slices.Concat(s.Suites, s.OnRealEnvtest, s.Ordinary, s.Untested, s.Broken)
	for _, l := range all {
		if slices.Contains(selected, l.ImportPath) {
			importPaths = append(importPaths, l.ImportPath)
		}
	}
	return importPaths
}
