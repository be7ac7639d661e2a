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
	second := search()
	if first != second {
		t.Errorf("two searches differ:\n%s%s", first, second)
	}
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
