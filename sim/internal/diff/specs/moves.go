package specs

import (
	"cmp"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine/callstack"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// TestMoves knows where the base has the tests that a change renames or moves, also to another package. It pairs the tests by
// their bodies. A wrong pair cannot pass a new race, because the base's test must still show that race.
type TestMoves struct {
	// root and base are the folders of the working tree and of the base's copy.
	root, base string
	// former holds the base's test for each test of the working tree that the change has touched.
	former map[*placedTest]*placedTest
}

// A placedTest is a declaration in one package of one revision.
type placedTest struct {
	*declaration
	// dir is the folder of the package, relative to the repository.
	dir string
	// tokens counts the occurrences of each token in the declaration.
	tokens map[string]int
}

// FindMoves pairs the tests in some changed files, which are given by their absolute paths in the working tree.
func FindMoves(root, base string, changed []string) *TestMoves {
	var before, after []*placedTest
	for _, file := range changed {
		if source.IsTest(file) {
			name := relative(root, file)
			before = append(before, testsIn(base, name)...)
			after = append(after, testsIn(root, name)...)
		}
	}
	return &TestMoves{root: root, base: base, former: PairBest(withoutKept(after, before), withoutKept(before, after), resemblance)}
}

func testsIn(root, name string) (all []*placedTest) {
	text, _ := os.ReadFile(filepath.Join(root, name)) // a revision that lacks the file has none of its tests
	for _, d := range declarationsIn(map[string][]byte{filepath.Base(name): text}) {
		test := &placedTest{declaration: d, dir: filepath.Dir(name), tokens: map[string]int{}}
		for _, token := range d.own {
			test.tokens[token]++
		}
		all = append(all, test)
	}
	return all
}

// withoutKept leaves out the tests that the other revision has unchanged in the same package.
func withoutKept(tests, others []*placedTest) []*placedTest {
	return slices.DeleteFunc(slices.Clone(tests), func(test *placedTest) bool {
		return slices.ContainsFunc(others, func(other *placedTest) bool { return other.dir == test.dir && slices.Equal(other.own, test.own) })
	})
}

// minLikeness is the share of their tokens that two tests need in common, unless they have one title. A test that moves to another
// package has to qualify some names, so its body seldom stays the same.
const minLikeness = 0.7

// resemblance is highest for two tests with one body, and next for those with one title in one package.
func resemblance(a, b *placedTest) (score float64, mayBePair bool) {
	if a.isSpec != b.isSpec {
		return 0, false
	}
	common := 0
	for token, n := range a.tokens {
		common += min(n, b.tokens[token])
	}
	likeness := 2 * float64(common) / float64(len(a.own)+len(b.own))
	switch {
	case slices.Equal(a.body(), b.body()):
		return 2 + likeness, true
	case a.title == b.title && a.dir == b.dir:
		return 1 + likeness, true
	}
	return likeness, likeness >= minLikeness
}

// PairBest gives each of some added things at most one of some removed things, and uses none twice. The pairs with the highest
// score are chosen first, and equal scores follow the order of the lists.
func PairBest[T comparable](added, removed []T, rate func(added, removed T) (score float64, mayBePair bool)) map[T]T {
	type candidate struct {
		added, removed T
		score          float64
	}
	var all []candidate
	for _, a := range added {
		for _, r := range removed {
			if score, mayBePair := rate(a, r); mayBePair {
				all = append(all, candidate{a, r, score})
			}
		}
	}
	slices.SortStableFunc(all, func(a, b candidate) int { return cmp.Compare(b.score, a.score) })
	pairs := map[T]T{}
	isTaken := map[T]bool{}
	for _, c := range all {
		if _, isPaired := pairs[c.added]; !isPaired && !isTaken[c.removed] {
			pairs[c.added] = c.removed
			isTaken[c.removed] = true
		}
	}
	return pairs
}

// FolderOfPackage returns the base's folder for the tests in a folder of the working tree, or "" if the base has none. If the same
// folder has no tests there, it is the folder from which most of the tests have come.
func (m *TestMoves) FolderOfPackage(dir string) string {
	own := relative(m.root, userfile.RealPath(dir))
	entries, _ := os.ReadDir(filepath.Join(m.base, own)) // a missing folder has no tests
	if slices.ContainsFunc(entries, func(e os.DirEntry) bool { return source.IsTest(e.Name()) }) {
		return filepath.Join(m.base, own)
	}
	var folders []string
	counts := map[string]int{}
	for test, former := range m.former {
		if test.dir == own {
			folders = append(folders, former.dir)
			counts[former.dir]++
		}
	}
	if len(folders) == 0 {
		return ""
	}
	return filepath.Join(m.base, slices.MinFunc(folders, func(a, b string) int { return cmp.Or(counts[b]-counts[a], cmp.Compare(a, b)) }))
}

// FolderOfTest is like FolderOfPackage, but follows one test of a suite that has moved without the others.
func (m *TestMoves) FolderOfTest(head *suite.BuiltSuite, test wire.Test) string {
	if former := m.formerOf(head, test); former != nil {
		return filepath.Join(m.base, former.dir)
	}
	return m.FolderOfPackage(head.Dir)
}

// FormerVersionsOf returns a function that reports whether a test of the base comes from the declaration that has become that of a
// test of the working tree. One declaration may make several tests, as a Go test with subtests does.
func (m *TestMoves) FormerVersionsOf(head *suite.BuiltSuite, test wire.Test, base *suite.BuiltSuite) func(wire.Test) bool {
	former := m.formerOf(head, test)
	return func(other wire.Test) bool { return former != nil && former.declares(base.Module, other) }
}

func (m *TestMoves) formerOf(head *suite.BuiltSuite, test wire.Test) *placedTest {
	dir := relative(m.root, userfile.RealPath(head.Dir))
	for placed, former := range m.former {
		if placed.dir == dir && placed.declares(head.Module, test) {
			return former
		}
	}
	return nil
}

// declares reports whether a test of a run comes from the declaration. A subtest comes from that of its top-level test.
func (p *placedTest) declares(module suite.Module, test wire.Test) bool {
	if test.Kind != wire.Spec {
		top, _, _ := strings.Cut(test.Name, "/")
		return !p.isSpec && p.title == top
	}
	at := callstack.Parse(module.Relative(test.Place))
	return p.isSpec && p.file == filepath.Base(at.File) && p.first <= at.Line && at.Line <= p.last
}
