package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// newSwitchesRepository copies a fixture that the pack for Kube-OVN takes for a fork.
func newSwitchesRepository(t *testing.T) *repository {
	t.Helper()
	shareBuildCache(t)
	r := &repository{t, filepath.Join(t.TempDir(), "switches")}
	if err := os.CopyFS(r.dir, os.DirFS("../../../fixtures/switches")); err != nil {
		t.Fatal(err)
	}
	return r
}

func TestTrySearchesTheScenariosOfAPack(t *testing.T) {
	r := newSwitchesRepository(t)
	out := r.try("--budget 30", exitFailed, "from the pack for Kube-OVN", "ran        vm-target-pod-lost:", "port-is-set-up fails", "sees the new Pod virt-launcher-vm-",
		"pkg/controller/kubevirt.go:")
	if strings.Contains(out, "start.sh") {
		t.Errorf("want no complaint about the address that the pack supplies, got\n%s", out)
	}
	shell(t, lineAfter(t, out, replayLabel)+" --repeat 2", exitFailed)

	_, out, _ = call(t, "try", r.dir, "--jobs", "1", "--histories", "0", "--budget", "30", "--", "--wait-for-pod")
	if !strings.Contains(out, "searched   vm-migrated: 30 schedules, 0 failed") {
		t.Errorf("want no failure with the guard, got\n%s", out)
	}
}

func TestTryWithAKindLeavesOutTheScenariosOfAPack(t *testing.T) {
	if _, out, _ := call(t, "try", newSwitchesRepository(t).dir, "--histories", "0", "--budget", "1", "--kind", "Subnet"); strings.Contains(out, "vm-migrated") || !strings.Contains(out, "subnet-created") {
		t.Errorf("want only the scenarios of the Subnet, got\n%s", out)
	}
}

// The operator creates its port only if the database lacks it, so each further creation shows a row that was lost.
func TestDatabaseOfAPackSurvivesFaults(t *testing.T) {
	r := newSwitchesRepository(t)
	t.Chdir(r.dir)
	expect(t, []string{"init", "--budget", "1"}, exitOK)
	expect(t, []string{"run", "vmreplay/scenarios/vm-migrated.yaml", "--repeat", "2"}, exitOK)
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
