package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/util/night"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// varyFindings runs explore, checks its exit code unless that is negative, and returns the findings.
func varyFindings(t *testing.T, code int, line string, more ...string) (all []finding.Finding) {
	t.Helper()
	got, out, said := call(t, slices.Concat([]string{"explore", "--format=json"}, strings.Fields(line), more)...)
	reports, err := finding.ReadReports([]byte(out))
	if err != nil || got != code && code >= 0 || got > exitFailed {
		t.Fatalf("%s %s: got exit code %d, want %d: %v\n%s%s", line, more, got, code, err, out, said)
	}
	for _, r := range reports {
		all = append(all, r.Findings...)
	}
	return all
}

func findingWithCause(all []finding.Finding, text string) *finding.Finding {
	if i := slices.IndexFunc(all, func(f finding.Finding) bool { return strings.Contains(f.Cause.Why, text) }); i >= 0 {
		return &all[i]
	}
	return nil
}

// wantRegressionTest checks that a saved finding fails with the same hash in this process and in a fresh one,
// and passes with the fixed variant.
func wantRegressionTest(t *testing.T, file, fixed string) {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	args := []string{"run", file, "--variant=none", "--format=json"}
	fresh := exec.Command(self, args...)
	there, _ := fresh.Output()
	hash := regexp.MustCompile(`"hash": *"\w+"`)
	here := hash.FindString(expect(t, args, exitFailed))
	if code := fresh.ProcessState.ExitCode(); code != exitFailed || here == "" || here != string(hash.Find(there)) {
		t.Errorf("%s: got exit code %d in a fresh process, want %d and %s:\n%s", file, code, exitFailed, here, there)
	}
	expect(t, []string{"run", file, "--variant", fixed}, exitOK)
}

func TestVaryFindsTheDroppedMigration(t *testing.T) {
	const line = "scenarios/ovn/plain-migration.yaml --histories=2 --budget=20 --jobs=1"
	found := varyFindings(t, exitFailed, line, "--variant=none", "--out", t.TempDir())
	for _, cause := range []string{"no pod with label", "is not known yet"} {
		f := findingWithCause(found, cause)
		if f == nil {
			t.Fatalf("got %+v, want a finding with the cause %q", found, cause)
		}
		wantRegressionTest(t, f.File, "wake")
	}
	varyFindings(t, exitOK, line, "--variant=wake")
}

func TestVaryFindsTheUnschedulableVM(t *testing.T) {
	if !night.Enabled() {
		t.Skip("nightly: TestVaryFindsTheDroppedMigration covers another pack")
	}
	const line, cause = "scenarios/deckhouse/plain-vm.yaml --histories=20 --budget=1 --jobs=1", "the VirtualMachine does not recover"
	found := varyFindings(t, exitFailed, line, "--variant=none", "--out", t.TempDir())
	f := findingWithCause(found, cause)
	if f == nil || len(f.Schedule) > 0 || len(f.Narrative) != 2 {
		t.Fatalf("got %+v, want a finding of two actions and no fault with the cause %q", found, cause)
	}
	wantRegressionTest(t, f.File, "level")
	if f := findingWithCause(varyFindings(t, -1, line, "--variant=level"), cause); f != nil {
		t.Errorf("got %q for the fixed variant", f.Narrative)
	}
}

// failsAsWritten is a varied search that finds something in its first history, and again in the scenario.
const failsAsWritten = "scenarios/ovn/target-pod-not-created.yaml --variant=none --histories=1 --budget=1"

func TestVaryWithABaseline(t *testing.T) {
	known := filepath.Join(t.TempDir(), "known.yaml")
	found := varyFindings(t, exitOK, failsAsWritten, "--baseline", known, "--update-baseline")
	text := readFile(t, known)
	for _, f := range found {
		if !strings.Contains(text, f.ID) {
			t.Errorf("the baseline lacks %s:\n%s", f.ID, text)
		}
	}
	varyFindings(t, exitOK, failsAsWritten, "--baseline", known, "--update-baseline")
	if again := readFile(t, known); again != text || !strings.Contains(text, "target-pod-not-created-plain") {
		t.Fatalf("want a baseline with the history's name that a second update keeps, got\n%s\nand then\n%s", text, again)
	}
	for name, code := range map[string]int{"target-pod-not-created-plain": exitOK, "target-pod-not-created-delete": exitOK, "other-plain": exitFailed} {
		testfiles.Write(t, known, strings.ReplaceAll(text, "target-pod-not-created-plain", name))
		if got := varyFindings(t, code, failsAsWritten, "--baseline", known, "--first"); code == exitOK && len(got) != len(found) {
			t.Errorf("with an entry for %s: got %d findings, want %d, because a known one does not end the search", name, len(got), len(found))
		}
	}
}

func TestVaryStopsAtTheFirstFinding(t *testing.T) {
	args := slices.Concat([]string{"explore"}, strings.Fields(failsAsWritten), []string{"--histories=50", "--first"})
	if out := expect(t, args, exitFailed, " 1 run without faults"); strings.Count(out, replayLabel) != 1 {
		t.Errorf("want one finding:\n%s", out)
	}
}

func TestVaryWithWorkersAndReports(t *testing.T) {
	page, junit := filepath.Join(t.TempDir(), "found.html"), filepath.Join(t.TempDir(), "found.xml")
	ids := func(all []finding.Finding) (ids []string) {
		for _, f := range all {
			ids = append(ids, f.ID)
		}
		return ids
	}
	for name, line := range map[string]string{
		"fails as written":  failsAsWritten,
		"fails with faults": "scenarios/ovn/plain-migration.yaml --variant=none --histories=1 --budget=12",
	} {
		t.Run(name, func(t *testing.T) {
			if !night.Enabled() && line != failsAsWritten {
				t.Skip("nightly: two searches with faults")
			}
			alone := ids(varyFindings(t, exitFailed, line, "--jobs=1"))
			together := ids(varyFindings(t, exitFailed, line, "--jobs=2", "--report", "html="+page, "--report", "junit="+junit))
			if !slices.Equal(alone, together) {
				t.Errorf("%s: got %s with one job and %s with two", line, alone, together)
			}
			if text := readFile(t, page) + readFile(t, junit); !strings.Contains(text, `id="finding-`) || strings.Contains(text, "vmreplay-vary") {
				t.Errorf("%s: want reports with the findings, and without the path of a temporary file", line)
			}
		})
	}
}

func TestVaryWithNothingToVary(t *testing.T) {
	file := filepath.Join(testfiles.New(t, map[string]string{"idle.yaml": `{apiVersion: vmreplay/v1alpha1, kind: Scenario, metadata: {name: idle},
controllers: [{name: kube-ovn-controller, type: kube-ovn}], until: 10s}`}), "idle.yaml")
	expect(t, []string{"explore", file, "--variant=wake", "--vary", "--budget=1"}, exitOK, "idle: no history was varied", "nothing was found")
}

func TestVaryRefusesBadFlags(t *testing.T) {
	const explore = "explore scenarios/ovn/plain-migration.yaml --variant=none "
	answers(t, explore+"--vary --shard=1/2", exitBadInput, "--shard: the histories of --vary cannot be sharded")
	answers(t, explore+"--histories=5 --shard=2/2", exitBadInput, "cannot be sharded")
	answers(t, explore+"--vary --histories=-1", exitBadInput, "--histories: expected at least 0, found -1")
}
