package main

import (
	"io"
	"regexp"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cli"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/explore"
)

// The exit codes that the manual documents.
const (
	exitOK           = 0
	exitFailed       = 1
	exitBadInput     = 2
	exitInconclusive = 3
)

func TestACommandThatRecordsNothingHasNoVerdict(t *testing.T) {
	a := &cli.App{T: t, Out: io.Discard, Err: io.Discard}
	root := newRoot(a)
	for want, names := range map[int][]string{
		exitInconclusive: {"test", "run", "gate", "diff", "explore", "try", "reproduce", "merge", "matrix", "compare", "confirm"},
		exitOK:           {"list", "cache trim", "new scenario", ""},
	} {
		for _, name := range names {
			c, _, err := root.Find(strings.Fields(name))
			if err != nil {
				t.Fatal(err)
			}
			if code := a.ExitCode(c).Int(); code != want {
				t.Errorf("%s: expected exit code %d, found %d", c.CommandPath(), want, code)
			}
		}
	}
}

func TestARelayedSuccessHidesNoObjection(t *testing.T) {
	a := &cli.App{}
	a.Relay(0)
	if err := a.Stopped("interrupted"); err != nil {
		t.Fatal(err)
	}
	if code := a.ExitCode(&cobra.Command{}).Int(); code != exitInconclusive {
		t.Errorf("expected exit code 3, found %d", code)
	}
}

// expectReports checks that the reports of withReports are green, or red for the given reason.
func expectReports(t *testing.T, reason string) {
	t.Helper()
	for file, red := range map[string]string{"r.xml": "<failure", "r.json": `"ok": false,\n  "results"`, "r.md": "1 unexpected"} {
		text := readFile(t, file)
		isRed := regexp.MustCompile(red).MatchString(text)
		if isRed != (reason != "") || !strings.Contains(text, reason) {
			t.Errorf("%s: expected the failure %q, found\n%s", file, reason, text)
		}
	}
}

func withReports(line string) []string {
	return strings.Fields(line + " --report junit=r.xml,json=r.json,markdown=r.md,html=r.html")
}

const failsWithoutFaults = "scenarios/ovn/target-pod-not-created.yaml"

func TestReportFilesAgreeWithTheExitCode(t *testing.T) {
	enterIdleTree(t, idleScenario)
	write(t, ".", map[string]string{"noted.yaml": "{apiVersion: vmreplay/v1alpha1, kind: Scenario, metadata: {name: noted}, until: 1s}"})
	for _, c := range []struct {
		line   string
		code   int
		reason string
	}{
		{"run --variant both " + idleFile + " noted.yaml", exitOK, ""},
		{"run --variant both --strict " + idleFile + " noted.yaml", exitFailed, "1 scenario did not run"},
		{"explore " + failsWithoutFaults + " --variant none --budget 1 --baseline known.yaml --update-baseline", exitOK, ""},
		{"merge missing.json", exitBadInput, "missing.json"}, // the green files of the command before must not stay
	} {
		expect(t, withReports(c.line), c.code)
		expectReports(t, c.reason)
	}
}

func TestMergeHasNoVerdictAfterAnInterruptedShard(t *testing.T) {
	enterIdleTree(t, idleScenario)
	whole := expect(t, strings.Fields("explore --variant both --budget 2 --jobs 1 --format json "+idleFile), exitOK)
	reports, err := finding.ReadReports([]byte(whole))
	if err != nil {
		t.Fatal(err)
	}
	var stopped strings.Builder
	a := &cli.App{Out: &stopped, Err: io.Discard}
	asJSON := func(w io.Writer, r *explore.SessionResult) error { return report.WriteJSON(w, r.Reports) }
	if err := a.ConcludeSearch(&explore.Session{}, explore.Merged(reports), true, asJSON); err != nil {
		t.Fatal(err)
	}
	write(t, ".", map[string]string{"whole.json": whole, "stopped.json": stopped.String()})
	expect(t, []string{"merge", "whole.json"}, exitOK)
	expect(t, []string{"merge", "stopped.json"}, exitInconclusive, "shard 1/1 was interrupted", "no verdict")
}

func TestASearchNamesTheScenariosThatItLeavesOut(t *testing.T) {
	enterIdleTree(t, idleScenario)
	write(t, ".", map[string]string{"noted.yaml": "{apiVersion: vmreplay/v1alpha1, kind: Scenario, metadata: {name: noted}, until: 1s}"})
	expect(t, strings.Fields("run --variant both --budget 1 noted.yaml "+idleFile), exitOK, "1 scenario did not run")
}

func TestMergeRefusesShardsOfAnEditedScenario(t *testing.T) {
	enterIdleTree(t, idleScenario)
	const search = "explore --variant both --budget 2 --jobs 1 --format json " + idleFile + " --shard "
	first := expect(t, strings.Fields(search+"1/2"), exitOK)
	write(t, ".", map[string]string{idleFile: idleScenario + "\n# edited\n"})
	second := expect(t, strings.Fields(search+"2/2"), exitOK)
	write(t, ".", map[string]string{"1.json": first, "2.json": second})
	expect(t, []string{"merge", "1.json", "2.json"}, exitBadInput, "searched different code or scenarios")
}

func TestAGateThatEndsEarlyReplacesItsReport(t *testing.T) {
	t.Chdir(t.TempDir())
	for format, red := range map[string]string{"junit": "<failure", "json": `"ok": false`, "markdown": "**run**", "table": "--scenarios"} {
		write(t, ".", map[string]string{"report": "green"})
		expect(t, []string{"gate", "--format", format, "--out", "report"}, exitBadInput)
		if text := readFile(t, "report"); !strings.Contains(text, red) {
			t.Errorf("%s: expected %q, found\n%s", format, red, text)
		}
	}
}

func TestRunWithoutPathsMissesAMisnamedScenario(t *testing.T) {
	const text = "{apiVersion: vmreplay/v1alpha1, kind: Scenario, metadata: {name: noted}, until: 1s}"
	t.Chdir(t.TempDir())
	write(t, ".", map[string]string{"go.mod": "module operator.example\n", "vmreplay/scenarios/noted.yaml": text, "vmreplay/scenarios/other": text})
	expect(t, []string{"run", "--strict"}, exitFailed, "1 scenario did not run")
}
