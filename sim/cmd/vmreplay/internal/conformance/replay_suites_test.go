//go:build conformance

package conformance

import (
	"flag"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/suite/execute/requestlog"
	"github.com/vmreplay/vmreplay/sim/internal/util/proctree"
)

var (
	logsFolder  = flag.String("request-logs", "", "compare the logs of requests in this folder instead of those of the fixtures")
	maxRequests = flag.Int("max-requests", 5000, "compare at most this many requests of each environment")
)

// TestSuiteRequests sends the requests of simulated suites to real servers. The sample is the fixture's package controller.
func TestSuiteRequests(t *testing.T) {
	t.Parallel()
	folder := *logsFolder
	if folder == "" {
		folder = recordFixtures(t)
	}
	report := newReplayReport()
	for _, path := range logsIn(t, folder) {
		t.Run(strings.TrimSuffix(filepath.Base(path), requestlog.Extension), func(t *testing.T) { replayFile(t, path, report) })
	}
	for _, failure := range report.failures() {
		t.Error(failure)
	}
	if len(report.unknown) > 0 {
		t.Log("Correct the simulated server and record again, or add each kind with its reason to suiteDifferences.")
	}
	if report.requests == 0 {
		t.Errorf("expected logs with requests in %s, found none: only a suite that starts envtest writes a log", folder)
	}
	finalSummary.add("requests of suites", report.headline())
	for _, line := range report.details() {
		finalSummary.add(line[0], line[1])
	}
}

func logsIn(t *testing.T, folder string) (paths []string) {
	err := filepath.WalkDir(folder, func(path string, _ fs.DirEntry, err error) error {
		if filepath.Ext(path) == requestlog.Extension {
			paths = append(paths, path)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return paths
}

func replayFile(t *testing.T, path string, report *replayReport) {
	log, err := requestlog.Read(path)
	if err != nil {
		t.Fatal(err)
	}
	if log.HasFakes {
		t.Fatalf("%s: expected a run without --fakes, because a log lacks the writes of some fakes", path)
	}
	if len(log.Entries) == 0 {
		report.leaveOut(1, "environments without a request")
		return
	}
	webhooks, socket := serveWebhooks(t, log.Calls)
	newLogReplay(t, filepath.Base(path), startLike(t, log.ServerStart, socket), webhooks, report).run(log, *maxRequests)
}

// recordFixtures runs the tests of realFixtures that pass on real envtest, and returns the folder of their logs.
func recordFixtures(t *testing.T) string {
	folder := t.TempDir()
	vmreplay := vmreplayUnderTest(t)
	for _, f := range realFixtures {
		if !*allScenarios && f.folder != "controller" {
			continue
		}
		tests := slices.DeleteFunc(f.selected(t, true), func(name string) bool {
			return slices.Contains(f.failing, name) || slices.Contains(f.alone, name) || f.verdictOnly[name] != ""
		})
		if len(tests) == 0 {
			continue
		}
		cmd := exec.Command(vmreplay, slices.Concat([]string{"test", "-count=1", "-run=^(" + strings.Join(tests, "|") + ")$", "./" + f.folder}, f.args)...)
		cmd.Dir = suiteFixture
		cmd.SysProcAttr = proctree.DiesWithParent()
		// A test of the folder of assets needs that variable to be absent.
		cmd.Env = slices.DeleteFunc(cmd.Environ(), func(variable string) bool { return strings.HasPrefix(variable, "KUBEBUILDER_ASSETS=") })
		cmd.Env = append(cmd.Env, requestlog.EnvFolder+"="+folder)
		scratch := t.TempDir()
		for _, variable := range f.env {
			cmd.Env = append(cmd.Env, strings.ReplaceAll(variable, scratchFolder, scratch))
		}
		// Some tests show a limit of the simulation by failing in it. The tests of package suitetest check the verdicts.
		const testFailed = 1
		before := len(logsIn(t, folder))
		out, err := cmd.CombinedOutput()
		hasVerdict := err == nil || cmd.ProcessState.ExitCode() == testFailed
		if !hasVerdict || len(logsIn(t, folder)) == before {
			t.Errorf("%q: expected a verdict and a log, found the error %v:\n%s", cmd.Args, err, out)
		}
	}
	return folder
}

func vmreplayUnderTest(t *testing.T) string {
	if built := os.Getenv("VMREPLAY_UNDER_TEST"); built != "" {
		return built
	}
	binary := filepath.Join(t.TempDir(), "vmreplay")
	inSuiteFixture(t, "../../../../..", "go", "build", "-ldflags=-s -w", "-o", binary, "./sim/cmd/vmreplay")
	return binary
}
