package suitetest

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/build/buildtest"
	"github.com/vmreplay/vmreplay/sim/internal/util/night"
)

// These tests change the code that a patch edits, and expect the results in docs/reference/capabilities.md.

// The command lines for a stubbedProject.
const (
	testSuite    = "test ./notes"
	searchSuite  = "test ./notes --budget 1 --jobs 1"
	tryOperator  = "try --jobs 1 --histories 0 --budget 1 --scenario widget-created"
	runMain      = "run cases/retries.yaml"
	runBinding   = "run cases/binding.yaml --tree . --package ./notes --binding cases/binding_test.go.txt"
	diffOperator = "diff HEAD --jobs 1 --histories 0 --budget 1"
)

// A breakage makes one patch of each class fail in the same way.
type breakage struct {
	verb string
	// requiredOfGo is relative to GOROOT, and the other changes to the project.
	requiredOfGo, requiredOfEnvtest, addsCapability, savesTime sourceChange
}

var notMatching = breakage{
	verb:              "does not match",
	requiredOfGo:      sourceChange{"src/database/sql/sql.go", "OpenDB(", "OpenPool("},
	requiredOfEnvtest: sourceChange{"stubs/controller-runtime/pkg/internal/testing/process/process.go", "CheckFlag", "HasFlag"},
	addsCapability:    sourceChange{"stubs/client-go/util/workqueue/rate_limiting_queue.go", "NewRateLimitingQueueWithConfig", "New"},
	savesTime:         sourceChange{"stubs/json/json.go", "UnmarshalCaseSensitivePreserveInts", "Unmarshal"},
}

var notCompiling = breakage{
	verb:              "does not compile",
	requiredOfGo:      sourceChange{"src/database/sql/sql.go", "OpenDB(c driver.Connector) *DB {", "OpenDB(connector driver.Connector) *DB { c := connector"},
	requiredOfEnvtest: sourceChange{"stubs/controller-runtime/pkg/envtest/server.go", "useExistingCluster", "hasCluster"},
	addsCapability:    sourceChange{"stubs/client-go/util/workqueue/rate_limiting_queue.go", "Name string", "Title string"},
	savesTime:         sourceChange{"stubs/json/json.go", "[]byte", "string"},
}

// forEachBreakage runs a test with both breakages at night, and otherwise with the one that is given. The commands treat the
// two alike, and TestOneBrokenPatchOfEachClass in package build covers each class of patch with both.
func forEachBreakage(t *testing.T, isNight bool, ofGate breakage, test func(*testing.T, breakage)) {
	breakages := []breakage{ofGate}
	if isNight {
		breakages = []breakage{notMatching, notCompiling}
	}
	for _, b := range breakages {
		t.Run(b.verb, func(t *testing.T) { test(t, b) })
	}
}

func expectNone(t *testing.T, output string, texts ...string) {
	t.Helper()
	unwrapped := strings.Join(strings.Fields(output), " ")
	for _, text := range texts {
		if strings.Contains(unwrapped, text) {
			t.Errorf("expected no %q, found it in\n%s", text, output)
		}
	}
}

// blameOfTheUser holds the words with which commands report a mistake in the user's code or samples.
var blameOfTheUser = []string{"not build", "patch set", "skipped"}

func TestBrokenPatchThatGoRequires(t *testing.T) {
	forEachBreakage(t, night.Enabled(), notMatching, func(t *testing.T, b breakage) {
		p := newStubbedProject(t)
		change := buildtest.Replacing(b.requiredOfGo.old, b.requiredOfGo.replacement)
		t.Setenv("GOTOOLCHAIN", "local")
		t.Setenv("GOROOT", buildtest.ChangedGo(t, map[string]func(string) string{b.requiredOfGo.file: change}))
		cause := "vmreplay's required patch sql-stubs " + b.verb
		for _, command := range []string{testSuite, searchSuite, tryOperator, runMain, diffOperator} {
			output := p.expect(command, exitBadInput, cause, `GOTOOLCHAIN=go1\.`)
			expectNone(t, output, blameOfTheUser...)
		}
		p.expect(runBinding, exitOK, "runs may be nondeterministic .*"+cause, "1 as expected")
	})
}

func TestAnUnsupportedGoGivesWayToASupportedToolchain(t *testing.T) {
	if !night.Enabled() {
		t.Skip("nightly: downloads a toolchain, and compiles its standard library")
	}
	forEachBreakage(t, night.Enabled(), notMatching, func(t *testing.T, b breakage) {
		change := buildtest.Replacing(b.requiredOfGo.old, b.requiredOfGo.replacement)
		goroot := buildtest.ChangedGo(t, map[string]func(string) string{b.requiredOfGo.file: change})
		dir := moduleWithTests(t, map[string]string{"sound": ""})
		write(t, dir, map[string]string{"sound/one_test.go": usesSQL})
		test := func(toolchain string) testRun {
			return vmreplayTest(t, dir, "--simulate", "-vet=off", "./sound").with("GOROOT="+goroot, "GOTOOLCHAIN="+toolchain)
		}
		test("auto").expect(exitOK, `builds with go1\.[\d.]+, because its patch sql-stubs `+b.verb, `1 passed`)
		test("local").expect(exitBadInput, `GOTOOLCHAIN=go1\.`)
	})
}

// The renamed function is private to the runtime, no anchor names it, and vmreplay_finalizers.go calls it.
func TestAnUnsupportedGoWithANewNameStillPassesTheExample(t *testing.T) {
	if !night.Enabled() {
		t.Skip("nightly: compiles client-go with another toolchain")
	}
	rename := buildtest.Replacing("finReadQueueStats", "readFinalizerQueue")
	goroot := buildtest.ChangedGo(t, map[string]func(string) string{
		"src/runtime/mfinal.go": rename, "src/runtime/metrics.go": rename, "src/runtime/mgc.go": rename,
	})
	test := vmreplayTest(t, suiteFixture, "-vet=off", "./controller").with("GOROOT="+goroot, "GOTOOLCHAIN=auto")
	test.expect(exitOK, `builds with go1\.[\d.]+, because its patch .* does not compile`, "5 passed, 0 failed")
}

// usesSQL is a test that needs the package of breakage.requiredOfGo.
const usesSQL = `package sound

import (
	"database/sql"
	"testing"
)

func TestOne(t *testing.T) { t.Log(sql.Drivers()) }
`

func TestFIPSModeIsRefused(t *testing.T) {
	dir := moduleWithTests(t, map[string]string{"sound": ""})
	test := vmreplayTest(t, dir, "--simulate", "-vet=off", "./sound").with("GODEBUG=fips140=on")
	test.expect(exitInconclusive, "the run was abandoned", "did not run to its end: expected FIPS mode to be off")
}

func TestBrokenPatchThatEnvtestRequires(t *testing.T) {
	forEachBreakage(t, night.Enabled(), notCompiling, func(t *testing.T, b breakage) {
		p := newStubbedProject(t, b.requiredOfEnvtest)
		cause := "vmreplay's required patch envtest-servers " + b.verb
		for _, command := range []string{testSuite, searchSuite} {
			output := p.expect(command, exitBadInput, cause, "realEnvtest")
			expectNone(t, output, blameOfTheUser...)
		}
		for _, command := range []string{runMain + " --strict", tryOperator} {
			output := p.expect(command, exitOK)
			expectNone(t, output, "vmreplay's", "capability")
		}
		const gap = "the tests of ./notes cannot be simulated"
		output := p.expect(diffOperator, exitOK, gap, cause)
		expectNone(t, output, "not build")

		// Without a main function, the suite is all that diff could compare.
		if err := os.RemoveAll(filepath.Join(p.dir, "cmd")); err != nil {
			t.Fatal(err)
		}
		p.expect(diffOperator, exitBadInput, gap, cause)
	})
}

func TestBrokenPatchThatAddsACapability(t *testing.T) {
	forEachBreakage(t, night.Enabled(), notCompiling, func(t *testing.T, b breakage) {
		p := newStubbedProject(t, b.addsCapability)
		warning := "^warning: vmreplay's patch work-queue " + b.verb + " .* is left out, so work queues are not traced"
		const lack = "lacks the capability queue-tracing"
		p.expect(testSuite, exitOK, warning, lack, "^ok")
		p.expect(searchSuite, exitOK, warning, lack, "could not fail the controllers' writes")
		p.expect(tryOperator, exitOK, warning, "back-off could not be tested")

		// The binary comes from the cache, so the builder is silent.
		output := p.expect(runMain, exitInconclusive, lack, "backs-off")
		expectNone(t, output, "is left out")
		p.expect(runMain+" --strict", exitFailed, lack)

		p.expect(diffOperator, exitOK, warning, "requeues could not be compared")
		p.expect("diff HEAD --prove cases/retries.yaml", exitInconclusive, "a check could not be evaluated", lack)
	})
}

func TestBrokenPatchThatSavesTime(t *testing.T) {
	forEachBreakage(t, night.Enabled(), notMatching, func(t *testing.T, b breakage) {
		p := newStubbedProject(t, b.savesTime)
		warning := "^warning: vmreplay's patch kubernetes-json " + b.verb + " .* is left out, so runs are slower"
		for _, command := range []string{testSuite + " --strict", searchSuite, runMain + " --strict", diffOperator} {
			output := p.expect(command, exitOK, warning)
			expectNone(t, output, "capability", "could not be")
		}
		output := p.expect(tryOperator, exitOK) // with the binary that run has built
		expectNone(t, output, "capability", "could not be")
	})
}

func TestUntestedGoGetsOneWarning(t *testing.T) {
	p := newStubbedProject(t)
	buildtest.WrapGo(t, `if [ "$1" = env ]; then "$go" "$@" | sed 's/"GOVERSION": "[^"]*"/"GOVERSION": "go1.99rc1"/'; exit; fi`)
	const warning = "warning: vmreplay has not been tested with go1.99rc1"
	for _, command := range []string{testSuite, runMain, tryOperator} {
		output := p.expect(command, exitOK)
		if count := strings.Count(output, warning); count != 1 {
			t.Errorf("%s: expected %q once, found it %d times", command, warning, count)
		}
		expectNone(t, output, "is left out")
	}
	output := p.expect(tryOperator+" --quiet", exitOK)
	expectNone(t, output, warning)
}
