package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/util/night"
)

const (
	machinesModule = "images/virtualization-artifact/"
	staysOfVM      = "VM does not start after its node selector is corrected"
	staysOfClass   = "VM does not start after the node selector of its class is corrected"
)

// newMachinesRepository commits a copy of a fixture that the pack for Deckhouse takes for a fork.
func newMachinesRepository(t *testing.T) *repository {
	t.Helper()
	shareBuildCache(t)
	r := &repository{t, filepath.Join(t.TempDir(), "machines")}
	if err := os.CopyFS(r.dir, os.DirFS("../../../fixtures/examples/machines")); err != nil {
		t.Fatal(err)
	}
	for _, args := range []string{"init", "add .", "-c user.name=me -c user.email=me@example.com -c commit.gpgsign=false commit -m machines"} {
		git := exec.Command("git", strings.Fields(args)...)
		git.Dir = r.dir
		if out, err := git.CombinedOutput(); err != nil {
			t.Fatalf("git %s: %v: %s", args, err, out)
		}
	}
	return r
}

// Both bugs fail a check with the name "starts". The sample starts only with the pack's nodes and fakes.
func TestTryRunsInTheClusterOfAPack(t *testing.T) {
	r := newMachinesRepository(t)
	t.Chdir(r.path(machinesModule + "pkg"))
	out := expect(t, []string{"try", "--jobs", "1", "--histories", "0", "--budget", "1", "--verbose",
		"--scenario", "node-selector-edited-after,class-node-selector-edited-after,run-policy-changed"}, exitFailed,
		"from the pack for Deckhouse", "--leader-election=false", staysOfVM, staysOfClass, "became ready (phase: Running)", "ran        run-policy-changed:")
	shell(t, lineAfter(t, out, replayLabel)+" --repeat 2", exitFailed)
	if out := expect(t, []string{"list"}, exitOK); strings.Count(out, " tree ") < 70 {
		t.Errorf("want the scenarios of the pack and of its model, got\n%s", out)
	}
}

func TestDiffSaysWhichBugOfAPackIsFixed(t *testing.T) {
	if !night.Enabled() {
		t.Skip("nightly: TestDiffInTheCheckoutOfAPack covers another pack")
	}
	r := newMachinesRepository(t)
	r.replace(machinesModule+"pkg/controller/vm/vm_controller.go", "followsNodeSelector = false", "followsNodeSelector = true")
	t.Chdir(r.dir)
	_, out, _ := call(t, "diff", "HEAD", "--jobs", "1", "--histories", "0", "--budget", "1")
	if _, fixed, _ := strings.Cut(out, "\nfixed "); !strings.Contains(fixed, staysOfVM) || strings.Contains(out, staysOfClass) {
		t.Errorf("want only the VM's own node selector fixed, got\n%s", out)
	}
}

func TestRevisionLacksAFlagOfItsPack(t *testing.T) {
	if !night.Enabled() {
		t.Skip("nightly: TestCheckoutThatDoesNotFitAPack covers another pack")
	}
	r := newMachinesRepository(t)
	r.replace(machinesModule+"cmd/virtualization-controller/main.go", `"leader-election"`, `"verbose"`)
	t.Chdir(r.dir)
	expect(t, []string{"run", "scheduled-normally", "--repeat", "2"}, exitOK)
	_, out, progress := call(t, "try", "--jobs", "1", "--histories", "0", "--budget", "1", "--kind", "VirtualMachine")
	if !strings.Contains(out+progress, "the flag --leader-election in this revision") {
		t.Errorf("want the missing flag named, got\n%s%s", out, progress)
	}
}
