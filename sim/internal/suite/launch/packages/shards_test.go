package packages

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// packagesOfSizes returns the suites huge, chained, small1 and small2, and the ordinary packages plain1 and plain2.
func packagesOfSizes(t *testing.T) (root string, all []GoListEntry, s PackageSelection) {
	root = t.TempDir()
	for name, size := range map[string]int{"huge": 5000, "chained": 1000, "small1": 10, "small2": 20, "plain1": 9000, "plain2": 10} {
		testfiles.Write(t, filepath.Join(root, name, "x_test.go"), strings.Repeat("\n", size))
		all = append(all, GoListEntry{ImportPath: name, Dir: filepath.Join(root, name)})
	}
	return root, all, PackageSelection{Suites: []string{"chained", "huge", "small1", "small2"}, Ordinary: []string{"plain1", "plain2"}, Broken: []string{"broken"}}
}

func TestOnlyLargeSuitesRunInEveryShard(t *testing.T) {
	var tested, owned []string
	for index := 1; index <= 2; index++ {
		root, all, s := packagesOfSizes(t) // each shard has its own checkout
		scope := ShardScope{Index: index, Count: 2, Undivided: []string{filepath.Join(root, "chained")}}
		placed := scope.Place(all, s, nil, false)
		own := scope.Tested(s, placed)
		if len(own.Ordinary) != 1 {
			t.Errorf("shard %d: expected one ordinary package, found %v", index, own.Ordinary)
		}
		tested = slices.Concat(tested, own.Suites, own.Ordinary, own.Broken)
		owned = append(owned, scope.Owned(s, placed).Suites...)
	}
	slices.Sort(tested)
	slices.Sort(owned)
	if got := strings.Join(tested, " "); got != "broken broken chained huge huge plain1 plain2 small1 small2" {
		t.Errorf("the shards test %s", got)
	}
	if got := strings.Join(owned, " "); got != "chained huge small1 small2" {
		t.Errorf("the shards replay the findings of %s", got)
	}
}

func TestAPackageKeepsItsPlaceInALaterCommand(t *testing.T) {
	_, all, s := packagesOfSizes(t)
	scope := ShardScope{Index: 1, Count: 3}
	earlier := scope.Place(all, s, nil, false)
	for _, p := range earlier {
		alone := scope.Place(all, PackageSelection{Suites: []string{p.ImportPath}}, earlier, true)
		if !slices.Equal(alone, []Placement{p}) {
			t.Errorf("expected %v, found %v", p, alone)
		}
	}
}

func TestSpecRunnersFollowCallsWithinThePackage(t *testing.T) {
	dir := t.TempDir()
	testfiles.Write(t, filepath.Join(dir, "a_test.go"), `package p
func TestDirect(t *T) { ginkgo.RunSpecs(t) }
func TestThroughHelper(t *T) { start(t) }
func TestOther(t *T) { server.start(); _ = "RunSpecs" }`)
	testfiles.Write(t, filepath.Join(dir, "b_test.go"), "package p\nfunc start(t *T) { start(t); RunSpecs(t) }")
	testfiles.Write(t, filepath.Join(dir, "c_test.go"), "no Go")
	if got := strings.Join(slices.Sorted(slices.Values(SpecRunners(dir))), " "); got != "TestDirect TestThroughHelper start" {
		t.Errorf("found the runners %s", got)
	}
}

func TestASuiteIsDividedOnlyOnRequest(t *testing.T) {
	root, all, s := packagesOfSizes(t)
	huge := []string{filepath.Join(root, "huge")}
	for _, c := range []struct {
		divided, undivided []string
		want               string
	}{
		{nil, nil, ""},
		{huge, nil, "huge"},
		{nil, huge, "chained"},
		{[]string{root + "/..."}, nil, "chained huge"},
		{[]string{root + "/..."}, huge, "chained"},
	} {
		var got []string
		for _, p := range (ShardScope{Index: 1, Count: 2, Divided: c.divided, Undivided: c.undivided}).Place(all, s, nil, false) {
			if p.IsDivided {
				got = append(got, p.ImportPath)
			}
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("--divide %v --undivided %v: expected to divide %q, found %q", c.divided, c.undivided, c.want, got)
		}
	}
}
