package suitetest

import (
	"path/filepath"
	"testing"
)

const culpritTests = "./testdata/culprits"

func TestOneMapLoopIsOneFinding(t *testing.T) {
	search := func() string {
		out, _ := simulatedPackage(t, "--budget=40", "-run=Order", culpritTests).expect(exitFailed,
			`bug of the code`, `a loop visits a map in random order at\s+testdata/culprits/culprits.go:21`, `it also fails "TestOrder`, `1 new finding, 0 known`)
		return out
	}
	first := search()
	expectReleasedIDs(t, "map loop", first)
	expectJudgedTests(t, "map loop", first)
	second := search()
	if first != second {
		t.Errorf("two searches differ:\n%s%s", first, second)
	}
}

func TestAnAssertionAfterAWaitIsARaceOfTheTest(t *testing.T) {
	for _, focus := range []string{"with a client", "with a cache"} {
		search := vmreplayTest(t, suiteFixture, lookalikeSuite, "-run=Specs", "-ginkgo.label-filter=early", "-ginkgo.focus="+focus, "--budget=4")
		expectJudged(t, "early "+focus, search.searched(exitFailed))
	}
}

func TestSpecsWithOneStaleCacheAreOneFinding(t *testing.T) {
	search := func(jobs string) string {
		out, _ := vmreplayTest(t, suiteFixture, lookalikeSuite, "-run=Specs", "-ginkgo.label-filter=stale", "--budget=4", "--jobs", jobs).expect(exitFailed,
			`race of the test`, `the same cause probably fails\s+testdata/lookalikes/reads_test.go:\d+,\s+\d+`, `1 new finding, 0 known`)
		return out
	}
	first := search("1")
	second := search("2")
	if first != second {
		t.Errorf("two searches differ:\n%s%s", first, second)
	}
}

func TestATestThatNeedsItsGoroutinesToOverlapHasARace(t *testing.T) {
	text, _ := vmreplayTest(t, goroutinesFixture, "--budget=20", "./testdata/overlap").expect(exitFailed,
		`^1\. "TestCallersShareOneLoad" fails +race of the test`, `merely\s+begin\s+one\s+after\s+another`, `1 new finding`)
	expectReleasedIDs(t, "overlap", text)
	expectJudgedTests(t, "overlap", text)
}

func TestOneVariableIsOneFinding(t *testing.T) {
	search := func(flags ...string) testRun {
		return simulatedPackage(t, append(flags, "--budget=1", "-race", culpritTests)...)
	}
	baseline := "--baseline=" + filepath.Join(t.TempDir(), "baseline.yaml")
	search("-run=Stock").expect(exitFailed, `it also fails "TestStock`, `1 new finding, 0 known`)
	search("-run=StockGrows", baseline, "--update-baseline").expect(exitOK)
	search("-run=Stock", baseline).expect(exitFailed, `1 new finding, 1 known`)
}
