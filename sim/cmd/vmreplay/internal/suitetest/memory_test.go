package suitetest

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"
)

func TestASearchContinuesTheEarlierOnes(t *testing.T) {
	cache := t.TempDir()
	search := func(flags ...string) testRun {
		return prebuiltWithoutCluster(t, "./testdata/stalls", append(flags, "--simulate", "-test.run=GapBeforeWatch")...).with("XDG_CACHE_HOME=" + cache)
	}
	fixed, _ := search("--budget=20").expect(exitFailed)
	id := regexp.MustCompile(`--replay (\w+)`).FindStringSubmatch(fixed)[1]

	// A loaded machine needs several searches for the schedules that an idle one runs in the first.
	for n := 0; ; n++ {
		if out, _ := search("--for=2s").Output(); regexp.MustCompile(`(?m)^1\. .*` + id).Match(out) {
			break
		} else if n == 50 {
			t.Fatalf("expected the finding %s, found\n%s", id, out)
		}
	}
	const ample = "--for=8s"
	search(ample, "--verbose").expect(exitFailed, `found `+id, `known findings \S+ in 1 run\b`, `\d+ searches\s+together`)
	if again, _ := search("--budget=20").expect(exitFailed); again != fixed {
		t.Errorf("a memory changes the search with a budget:\n%s%s", fixed, again)
	}

	files, _ := filepath.Glob(filepath.Join(cache, "vmreplay/searches/*/*"))
	if len(files) != 1 {
		t.Fatalf("expected one file of memory, found %q", files)
	}
	if err := os.Truncate(files[0], 100); err != nil {
		t.Fatal(err)
	}
	out, _ := search("--for=1s").CombinedOutput()
	if !regexp.MustCompile(`discarding a damaged or foreign memory`).Match(out) || regexp.MustCompile(`searches\s+together`).Match(out) {
		t.Errorf("expected a first search after a line about the memory, found\n%s", out)
	}
}

func TestOneSlowTestDoesNotStopTheSearch(t *testing.T) {
	prebuilt(t, suiteFixture, "./testdata/busyperiod", "--for=30s", "--budget=1").expect(exitInconclusive,
		`^no verdict +"TestNothingIsPlanned" has not ended after 15s, and \d+% of its real time goes to (wait\.\w+|sha256.Sum256), called by`,
		`at testdata/busyperiod/planner.go:2[89]; the search has set it aside`, `^tried +1 schedule of 1 test`, `^not tried .*1 slow test`)
}
