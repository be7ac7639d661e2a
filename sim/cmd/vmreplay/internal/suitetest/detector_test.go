package suitetest

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/util/night"
)

const detectorTests = "./testdata/detector"

// reportedAccesses returns the innermost line of each access that the race detector has printed.
func reportedAccesses(output string) (lines []string) {
	for _, match := range regexp.MustCompile(` at 0x\w+ by .*:\n.*\n +(\S+)`).FindAllStringSubmatch(output, -1) {
		lines = append(lines, match[1])
	}
	return lines
}

func TestDetectorSeesOnlyTheSuite(t *testing.T) {
	run := func(collector string) []string {
		out, notes := simulatedPackage(t, "-race", "-v", detectorTests).with("GORACE=history_size=2", collector).
			expect(exitFailed, `8 passed, 7 failed`, `race detected during execution of test`, `GORACE is "history_size=2"`)
		if strings.Contains(out, "FAIL: TestSound") || strings.Count(out, "WARNING: DATA RACE") != 7 {
			t.Errorf("want one report for each racy test and no other, got\n%s", out)
		}
		if strings.Contains(unwrapped(notes), "may come from vmreplay") || strings.Contains(notes, "timing") {
			t.Errorf("the notes doubt a data race:\n%s", notes)
		}
		return reportedAccesses(out)
	}
	first := run("GOGC=400")
	second := run("GOGC=20")
	if len(first) != 14 || !slices.Equal(first, second) {
		t.Errorf("want the same 14 accesses with any garbage collection, got\n%q\n%q", first, second)
	}
}

func TestDetectorReportsAfterTheLastTest(t *testing.T) {
	simulatedPackage(t, "-race", "-run=SoundPipe", detectorTests).expect(exitOK)
	simulatedPackage(t, "-race", "-run=SoundPipe", detectorTests).with("RACE_AT_EXIT=1").expect(exitFailed, `Found 1 data race`, `1 passed, 0 failed`)
}

func TestDetectorOptionsDoNotDisturbASearch(t *testing.T) {
	text, _ := simulatedPackage(t, "--budget=2", "-race", "-run=Timers|RacySleep", detectorTests).with("GORACE=halt_on_error=1 log_path=stdout strip_path_prefix=/").
		expect(exitFailed, `"TestRacySleep" has a data race`, `"TestRacyTimers" has a data race`, `a write at\s+testdata/detector/racy_test.go:33`, `2 new findings`)
	expectReleasedIDs(t, "data races", text)
}

func TestDetectorWithEnvtest(t *testing.T) {
	if !night.Enabled() {
		t.Skip("nightly: compiles the libraries of Kubernetes with -race")
	}
	run := func() []string {
		out, _ := vmreplayTest(t, suiteFixture, "-race", "-vet=off", "-v", "./testdata/dataraces").expect(exitFailed, `^--- PASS: TestSound `, `^--- PASS: TestSoundThroughTheServer`, `2 passed, 4 failed`)
		return reportedAccesses(out)
	}
	first := run()
	second := run()
	isElsewhere := func(line string) bool { return !strings.Contains(line, "dataraces_test.go:") }
	if len(first) < 8 || slices.ContainsFunc(first, isElsewhere) || !slices.Equal(first, second) {
		t.Errorf("want the planted accesses in both runs, got\n%q\n%q", first, second)
	}
	vmreplayTest(t, suiteFixture, "-race", "-vet=off", "./controller", "./features").expect(exitOK)
	vmreplayTest(t, suiteFixture, "--budget=3", "-race", "./controller").expect(exitOK)
}
