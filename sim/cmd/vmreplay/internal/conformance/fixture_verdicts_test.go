package conformance

import (
	"go/ast"
	"go/parser"
	gotoken "go/token"
	"io/fs"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const (
	examplesFolder = "../../../../../fixtures/examples"
	suiteFixture   = examplesFolder + "/suite"
	// scratchFolder stands for a temporary folder in realFixture.env.
	scratchFolder = "$SCRATCH"
)

// A realFixture says what the tests of a package do under stock Go on real envtest. A test that it does not name must pass.
type realFixture struct {
	// folder is relative to suiteFixture.
	folder    string
	env, args []string
	// sample matches the tests that every change runs. Without it, only the night runs the package.
	sample string
	// failing names the tests that fail, and alone those that need a process of their own.
	failing, alone []string
	// leftOut has the reason for each test that cannot run.
	leftOut map[string]string
	// verdictOnly has the reason for each test whose requests cannot be sent to a real server one at a time.
	verdictOnly map[string]string
}

var realFixtures = []realFixture{
	{folder: "controller", sample: "."},
	{
		folder: "features", sample: ".",
		leftOut: map[string]string{"TestSettingsOfMakefile": "it needs the build tag of the fixture's Makefile, and uses no server"},
	},
	{folder: "testdata/blame", leftOut: map[string]string{"TestMapFunction": "it has a race, which a real server decides at random"}},
	{
		folder:      "testdata/busyperiod",
		verdictOnly: map[string]string{"TestNothingIsPlanned": "it computes for too long to end in the simulation, and makes no request"},
	},
	{folder: "testdata/crashes", env: []string{"FIXED=all"}},
	{folder: "testdata/dataraces"},
	{folder: "testdata/droppederror"},
	{
		folder: "testdata/earlier", env: []string{"FIXED=all"},
		leftOut: map[string]string{"TestVersionStaysNear": "a real server's own writes decide it at random"},
	},
	{folder: "testdata/heldworker", leftOut: map[string]string{"TestChildExistsAfterOneReconcile": "it has a race, which a real server decides at random"}},
	{folder: "testdata/hostiletext", leftOut: map[string]string{"TestText": "it has a race, which a real server decides at random"}},
	{folder: "testdata/hotloop", sample: ".", failing: []string{"TestStaysQuiet"}},
	{folder: "testdata/initialsync", env: []string{"FIXED=1"}},
	{folder: "testdata/latectx", leftOut: map[string]string{"TestLateContext": "it has a race, which the scheduler of stock Go decides at random"}},
	{folder: "testdata/latestarts", env: []string{"FIXED=1"}},
	{
		folder: "testdata/lookalikes", args: []string{"-ginkgo.label-filter=sound || advice"},
		leftOut: map[string]string{"TestParallelOrders": "it has a race, which a real server decides at random"},
	},
	{folder: "testdata/mockedretry"},
	{
		folder: "testdata/parity", env: []string{"PARITY_ASSETS=" + scratchFolder}, sample: "WatchResumes|TraceSees|RootLists|MetricsAndOpenID|VersionIsRemoved|ConversionWebhook|ApplyConverts|StopTimesOut",
		alone:   []string{"TestGleakSeesNoLeakInFreshProcess"},
		leftOut: map[string]string{"TestServiceNameWithLeadingDigitIsInvalid": "it needs Kubernetes 1.35 or earlier"},
		verdictOnly: map[string]string{
			"TestRestartTakesNewFlags":         "a log has the flags of only the first start",
			"TestTwoServersShareOneEtcd":       "a log has the flags of only the first server",
			"TestConversionWebhookMayTakeTime": "a log has a request when it ends, and so after the event of a slowly converted write",
		},
	},
	{folder: "testdata/probes"},
	{folder: "testdata/providers", leftOut: map[string]string{"TestProviderBecomesReady": "it has a race, which a real server decides at random"}},
	{folder: "testdata/races", env: []string{"FIXED=all"}},
	{folder: "testdata/relists", env: []string{"FIXED=1"}},
	{folder: "testdata/scale", env: []string{"SPECS=10", "OBJECTS=10"}},
	{folder: "testdata/shardhides", failing: []string{"TestSecond"}},
	{folder: "testdata/stamps", args: []string{"-ginkgo.skip=the object before"}}, // that spec has a race, which the real clock decides
	{
		folder: "testdata/taintback",
		leftOut: map[string]string{
			"TestRepairEnds":                 "it has a race, which a real server decides at random",
			"TestRepairEndsBesideADaemonSet": "it has a race, which a real server decides at random",
		},
	},
	{folder: "testdata/tokensaved", leftOut: map[string]string{"TestOrderGetsTheToken": "it has a race, which a real server decides at random"}},
	{
		folder: "testdata/troubles", sample: "JobThatCycles",
		env: []string{"REPORT_FILE=" + scratchFolder + "/report", "CONTAINER_LOG=" + scratchFolder + "/containers"},
		failing: []string{
			"TestContainerOutlivesAFailure", "TestFailsOnlyAtFirst", "TestMistakeInADirectCall", "TestMistakeInAName",
			"TestMistakeInAPredicate", "TestNeedsAnotherServer", "TestNeedsWholeCluster", "TestRotation", "TestWorkloadClusterIsDown",
		},
		leftOut: map[string]string{
			"TestCommittedCertificate":        "it needs a clock that shows 2021",
			"TestDoesNotWait":                 "it has a race, which a real server decides at random",
			"TestEndings":                     "its specs hang or end the process, and use no server",
			"TestLeftoverProgram":             "it sleeps for nine minutes, and uses no server",
			"TestOlderClusterHasBetaPolicies": "it needs Kubernetes 1.33 or earlier",
			"TestWantsExistingCluster":        "it would use the cluster of whoever runs it",
		},
	},
	{folder: "testdata/twins", env: []string{"FIXED=1"}},
}

// selected returns the tests of the sample, or all that can run.
func (f realFixture) selected(t *testing.T, all bool) []string {
	t.Helper()
	sample := regexp.MustCompile(f.sample)
	tests, _ := readFixture(t, filepath.Join(suiteFixture, f.folder))
	return slices.DeleteFunc(tests, func(name string) bool {
		isSampled := f.sample != "" && sample.MatchString(name)
		isWanted := all || isSampled
		return !isWanted || f.leftOut[name] != ""
	})
}

// readFixture returns the top-level tests in a folder, and whether any of its test files imports envtest.
func readFixture(t *testing.T, dir string) (tests []string, usesEnvtest bool) {
	t.Helper()
	files, _ := filepath.Glob(filepath.Join(dir, "*_test.go"))
	for _, name := range files {
		file, err := parser.ParseFile(gotoken.NewFileSet(), name, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		for _, imported := range file.Imports {
			usesEnvtest = usesEnvtest || imported.Path.Value == `"sigs.k8s.io/controller-runtime/pkg/envtest"`
		}
		for _, declaration := range file.Decls {
			f, isFunction := declaration.(*ast.FuncDecl)
			if isFunction && f.Recv == nil && strings.HasPrefix(f.Name.Name, "Test") && f.Name.Name != "TestMain" {
				tests = append(tests, f.Name.Name)
			}
		}
	}
	return tests, usesEnvtest
}

func TestEachFixtureWithEnvtestHasItsRealVerdicts(t *testing.T) {
	err := filepath.WalkDir(examplesFolder, func(dir string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.IsDir() {
			return err
		}
		_, usesEnvtest := readFixture(t, dir)
		isListed := slices.ContainsFunc(realFixtures, func(f realFixture) bool { return filepath.Join(suiteFixture, f.folder) == dir })
		if usesEnvtest && !isListed {
			t.Errorf("%s uses envtest: add it to realFixtures, with the tests that fail on real envtest or cannot run there", dir)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range realFixtures {
		tests, _ := readFixture(t, filepath.Join(suiteFixture, f.folder))
		for _, name := range slices.Concat(f.failing, f.alone, slices.Sorted(maps.Keys(f.leftOut)), slices.Sorted(maps.Keys(f.verdictOnly))) {
			if !slices.Contains(tests, name) {
				t.Errorf("%s has no %s: remove that name from realFixtures", f.folder, name)
			}
		}
		if f.sample != "" && len(f.selected(t, false)) == 0 {
			t.Errorf("%s has no test that matches the sample %q", f.folder, f.sample)
		}
	}
}
