package suitetest

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// copyOfFixture returns a folder in which a test may save findings. It has one package of the fixture.
func copyOfFixture(t *testing.T, pkg string) string {
	dir := t.TempDir()
	if err := os.CopyFS(filepath.Join(dir, pkg), os.DirFS(filepath.Join(suiteFixture, pkg))); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"go.mod", "go.sum"} {
		write(t, dir, map[string]string{name: contentOf(t, filepath.Join(suiteFixture, name))})
	}
	return dir
}

func TestAControllerThatDiesIsABug(t *testing.T) {
	const crashes = "./testdata/crashes"
	dir := copyOfFixture(t, crashes)
	search := func(flags ...string) string {
		out, _ := prebuilt(t, dir, crashes, append(flags, "--budget=16", "--fail-on=controller", "--format=json")...).expect(exitFailed)
		r := reportIn(t, out)
		expectJudged(t, "crashes", r)
		return idsOf(r)
	}
	if diff := cmp.Diff(search("--jobs=1"), search("--save")); diff != "" {
		t.Errorf("two searches differ:\n%s", diff)
	}
	prebuilt(t, dir, crashes).expect(exitFailed, `3 passed, 0 failed`, `3 findings failed again`)
	prebuilt(t, dir, crashes).with("FIXED=all").expect(exitOK, `no replayed finding fails$`)
}

func TestASavedFindingThatTestsNothingHasNoVerdict(t *testing.T) {
	const dropped = "./testdata/droppederror"
	dir := copyOfFixture(t, dropped)
	prebuilt(t, dir, dropped, "--budget=20", "--save").expect(exitFailed, `bug of the controller`)
	prebuilt(t, dir, dropped).with("SKIPS=1").expect(exitInconclusive, `is\s+skipped`, `^vmreplay: no verdict`)
	prebuilt(t, dir, dropped, "--strict").with("SKIPS=1").expect(exitFailed)
}

func TestShardsKeepASuiteWhole(t *testing.T) {
	const hides = "./testdata/shardhides"
	for name, shard := range map[string]func(flags ...string) testRun{
		"go test": func(flags ...string) testRun {
			return vmreplayTest(t, suiteFixture, append(flags, "-vet=off", hides)...)
		},
		"prebuilt": func(flags ...string) testRun { return prebuilt(t, suiteFixture, hides, flags...) },
	} {
		t.Run(name, func(t *testing.T) {
			out := t.TempDir()
			for _, index := range []string{"1/2", "2/2"} {
				_ = shard("--shard="+index, "--out="+out).Run() // merge has the verdict
			}
			vmreplay(t, out, "merge", ".").expect(exitFailed, `^2 shards: 1 passed, 1 failed`)
		})
	}
}
