package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/util/night"
)

// portNotSetUp is a part of the title of the check is-set-up.
const portNotSetUp = "port is not set up for the target node"

// newSwitchesRepository copies a fixture that the pack for Kube-OVN takes for a fork.
func newSwitchesRepository(t *testing.T) *repository {
	t.Helper()
	shareBuildCache(t)
	return &repository{t, copyFixture(t, "../../../fixtures/examples/switches", "switches")}
}

// switchesPatches holds the two patches that correct the fixture.
var switchesPatches, _ = filepath.Abs("../../../fixtures/examples/switches-patches")

func (r *repository) applyPatch(name string) {
	r.t.Helper()
	r.runGit("apply", filepath.Join(switchesPatches, name))
}

func (r *repository) runGit(args ...string) {
	r.t.Helper()
	if out, err := exec.Command("git", append([]string{"-C", r.dir}, args...)...).CombinedOutput(); err != nil {
		r.t.Fatalf("%v: %s", err, out)
	}
}

func TestTrySearchesTheScenariosOfAPack(t *testing.T) {
	if !night.Enabled() {
		t.Skip("nightly: TestDiffInTheCheckoutOfAPack finds the same failure")
	}
	r := newSwitchesRepository(t)
	r.applyPatch("01-retry-unknown-node.diff")
	out := r.try("--budget 20", exitFailed, "from the pack for Kube-OVN", "ran        target-pod-evicted:", portNotSetUp, "sees the new Pod virt-launcher-vm-",
		"pkg/controller/kubevirt.go:")
	if strings.Contains(out, "start.sh") {
		t.Errorf("want no complaint about the address that the pack supplies, got\n%s", out)
	}
	shell(t, lineAfter(t, out, replayLabel)+" --repeat 2", exitFailed)
}

func TestTryFindsNothingInAPackWithBothFixes(t *testing.T) {
	if !night.Enabled() {
		t.Skip("nightly: TestDiffInTheCheckoutOfAPack shows with fewer runs that the second fix ends the failure")
	}
	r := newSwitchesRepository(t)
	r.applyPatch("01-retry-unknown-node.diff")
	r.applyPatch("02-retry-missing-pod.diff")
	_, out, _ := call(t, "try", r.dir, "--jobs", "1", "--histories", "0", "--budget", "30")
	if !strings.Contains(out, "searched   live-migration: 30 schedules, 0 failed") {
		t.Errorf("want no failure with the guard, got\n%s", out)
	}
}

func TestTryWithAKindKnowsNoScenarioOfAPack(t *testing.T) {
	out := newSwitchesRepository(t).try("--budget 1 --kind Subnet --scenario subnet-created,live-migration", exitBadInput,
		`unknown scenario "live-migration": expected one of subnet-created`)
	if !strings.Contains(out, "--ovn-nb-addr=tcp:") || strings.Contains(out, "start.sh") {
		t.Errorf("want the address that the pack supplies, and no complaint about it, got\n%s", out)
	}
}

// The operator creates its port only if the database lacks it, so each further creation shows a row that was lost.
func TestDatabaseOfAPackSurvivesFaults(t *testing.T) {
	r := newSwitchesRepository(t)
	t.Chdir(r.dir)
	for _, c := range []struct {
		name, more string
		creations  int
	}{
		{"a restart", "timeline: [{at: 5s, restart: operator}]", 1},
		{"a lost reply", "schedule: [{point: 'operator: call ovsdb vm.default transact #1', lost: true}]", 1},
		{"a failed transaction", "schedule: [{point: 'operator: call ovsdb vm.default transact #1', reset: true}]", 2},
	} {
		r.write("faults.yaml", `apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: faults}
controllers: [{name: operator, type: tree}]
until: 30s
expect: [{name: created, eventually: 'port("vm.default").externalIDs.pod == "default/vm"', within: 2s, lasting: true}]
`+c.more+"\n")
		expect(t, []string{"run", "faults.yaml", "--repeat", "2"}, exitOK)
		out := expect(t, []string{"show", "faults.yaml"}, exitOK)
		if got := strings.Count(out, "creating the port"); got != c.creations {
			t.Errorf("after %s: want %d attempts to create the port, got %d\n%s", c.name, c.creations, got, out)
		}
	}
}

func TestInitSavesTheSearchedScenariosOfAPack(t *testing.T) {
	r := newSwitchesRepository(t)
	t.Chdir(r.dir)
	r.addSwitchesChart()
	r.write("vmreplay.yaml", "apiVersion: vmreplay/v1alpha1\nkind: Project\nanswers: [{chartValues: {namespace: ours}}]\n")
	expect(t, []string{"init", "--budget", "1"}, exitOK)
	// The fixture elects no leader, so the failure names the Lease that the scenario expects.
	expect(t, []string{"run", "leader-election"}, exitFailed, "no replica holds the lease ours/kube-ovn-controller")
	if out := expect(t, []string{"run", "--repeat", "2"}, exitOK); !strings.Contains(out, "live-migration") || strings.Contains(out, "target-pod-not-created") {
		t.Errorf("want the project's scenarios, got\n%s", out)
	}
}

func TestRunInTheCheckoutOfAPack(t *testing.T) {
	r := newSwitchesRepository(t)
	t.Chdir(r.path("pkg"))
	if out := expect(t, []string{"list"}, exitOK); strings.Count(out, " tree ") < 40 || strings.Contains(out, "deckhouse") {
		t.Errorf("want the scenarios of the pack's model for the tree, got\n%s", out)
	}
	expect(t, []string{"run", "already-scheduled", "--repeat", "2"}, exitOK)
	out := expect(t, []string{"run", "target-pod-not-created"}, exitFailed)
	if !strings.Contains(out, `set-up: not true within 10s of event "target-pod-created" at 31s`) {
		t.Errorf("want the event 20 s later than in the model's scenario, got\n%s", out)
	}
	shell(t, "vmreplay show "+lineAfter(t, out, "vmreplay show "), exitFailed)
	expect(t, []string{"run", "target-pod-not-created", "--as", "none=none"}, exitOK)
	expect(t, []string{"run", "target-pod-not-created", "--as", "none=both"}, exitFailed)
	if out := expect(t, []string{"run", "scenarios/ovn/target-pod-not-created.yaml"}, exitOK); !strings.Contains(out, "wake") {
		t.Errorf("want a built-in scenario to run the model, got\n%s", out)
	}
	if _, err := os.Stat(r.path("vmreplay.yaml")); err == nil {
		t.Error("want nothing written into the checkout")
	}
}

func TestGateInTheCheckoutOfAPack(t *testing.T) {
	r := newSwitchesRepository(t)
	gate := []string{"gate", "--tree", r.dir, "--scenarios", "target-pod-not-created", "--scenarios", "target-node-unknown", "--scenarios", "already-scheduled"}
	t.Run("two fixes", func(t *testing.T) {
		if !night.Enabled() {
			t.Skip("nightly: builds four patch sets")
		}
		out := expect(t, append(gate, "--patches", filepath.Join(switchesPatches, "*.diff")), exitOK)
		for _, want := range []string{"retry-unknown-node  target-node-unknown\n", "retry-missing-pod   target-pod-not-created\n"} {
			if !strings.Contains(out, want) {
				t.Errorf("want %q, got\n%s", want, out)
			}
		}
	})

	expect(t, gate, exitBadInput, "--patches: expected the patches to check, found none")
	expect(t, append(gate, "--patches", "a.diff", "b.diff"), exitBadInput, "put the glob of --patches in quotes")
	expect(t, append(gate, "--patches", "a.diff", "--scenarios", "same-nod"), exitBadInput, `(did you mean "same-node"?)`)

	// The reverse of a fix breaks a scenario that passes without patches.
	r.applyPatch("01-retry-unknown-node.diff")
	fix, err := os.ReadFile(filepath.Join(switchesPatches, "01-retry-unknown-node.diff"))
	if err != nil {
		t.Fatal(err)
	}
	r.write("undo.diff", strings.NewReplacer("\n-\t", "\n+\t", "\n+\t", "\n-\t").Replace(string(fix)))
	out := expect(t, append(gate, "--patches", r.path("undo.diff")), exitFailed)
	if !strings.Contains(out, "verdict: target-node-unknown, patch set only-undo") || strings.Contains(out, "verdict: target-pod-not-created") {
		t.Errorf("want only the broken scenario reported, got\n%s", out)
	}
	if !strings.Contains(out, "undo   breaks: target-node-unknown\n") {
		t.Errorf("want the patch to own nothing, got\n%s", out)
	}
}

func TestReproduceStartsFromTheScenariosOfAPack(t *testing.T) {
	r := newSwitchesRepository(t)
	r.write("report.log", "2026/08/22 10:00:00 the target pod of migration is on the node \"\"\n")
	t.Chdir(r.dir)
	if out := expect(t, []string{"reproduce", "report.log", "--budget", "60"}, exitFailed); !strings.Contains(out, portNotSetUp) {
		t.Errorf("want a migration that is never set up, got\n%s", out)
	}
}

func TestCheckoutThatDoesNotFitAPack(t *testing.T) {
	const model = "pkg/ovsdb/ovnnb/model.go"
	t.Run("another schema", func(t *testing.T) {
		r := newSwitchesRepository(t)
		r.write(model, strings.ReplaceAll(r.read(model), `"options"`, `"settings"`))
		const cause = "expected the column options in the table Logical_Switch_Port of OVN_Northbound, found none: update vmreplay"
		r.try("--budget 1", exitBadInput, "the operator does not start in the scenario live-migration", cause)
		if out := expect(t, []string{"run", "already-scheduled", "--tree", r.dir}, exitFailed); !strings.Contains(out, cause) {
			t.Errorf("want the program's last words, got\n%s", out)
		}
	})
	t.Run("a revision without a flag", func(t *testing.T) {
		r := newSwitchesRepository(t)
		r.replace("cmd/controller/controller.go", `flag.String("ovn-sb-addr", "", "the address of the southbound database")`, "")
		if _, out, _ := call(t, "try", r.dir, "--histories", "0", "--budget", "1", "--scenario", "live-migration", "--verbose"); !strings.Contains(out, "the flag --ovn-sb-addr") || !strings.Contains(out, "searched   live-migration") {
			t.Errorf("want the missing flag named, and a search without it, got\n%s", out)
		}
		expect(t, []string{"run", "already-scheduled", "--tree", r.dir}, exitOK)
	})
	t.Run("a fork with other packages", func(t *testing.T) {
		r := newSwitchesRepository(t)
		r.replace(model, "func Schema(", "func DatabaseSchema(")
		r.try("--budget 1", exitBadInput, "undefined: ovnnb.Schema", "main_test.go is the binding of the pack for Kube-OVN", "--binding")
	})
}

func TestDiffInTheCheckoutOfAPack(t *testing.T) {
	r := newSwitchesRepository(t)
	r.applyPatch("01-retry-unknown-node.diff")
	for _, args := range [][]string{{"init"}, {"add", "."}, {"-c", "user.name=me", "-c", "user.email=me@example.com", "commit", "-m", "first"}} {
		r.runGit(args...)
	}
	r.applyPatch("02-retry-missing-pod.diff")
	t.Chdir(r.dir)
	out := expect(t, []string{"diff", "HEAD", "--jobs", "1", "--budget", "5", "--verbose"}, exitOK, "fixed      ", portNotSetUp, "in the scenario ")
	if strings.Contains(out, "not exercised") {
		t.Errorf("want no complaint about the samples that were left out, got\n%s", out)
	}
}
