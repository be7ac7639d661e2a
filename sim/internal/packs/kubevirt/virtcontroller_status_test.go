package kubevirt_test

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
)

// TestVirtControllerNextPhase runs one reconcile from each phase. The numbers in the case names refer to the list
// in kubevirt.md#failed-migrations.
func TestVirtControllerNextPhase(t *testing.T) {
	const (
		handed   = ", migrationState: {migrationUid: mig-vm, sourceNode: node-a, targetNode: node-b, targetPod: target-vm, sourcePod: source-vm}"
		address  = ", migrationState: {migrationUid: mig-vm, targetNode: node-b, targetNodeAddress: 192.0.2.2}"
		started  = `, migrationState: {migrationUid: mig-vm, targetNode: node-b, targetNodeAddress: 192.0.2.2, startTimestamp: "2030-01-01T00:00:00Z"}`
		done     = `, migrationState: {migrationUid: mig-vm, targetNode: node-b, startTimestamp: "2030-01-01T00:00:00Z", endTimestamp: "2030-01-01T00:00:00Z", completed: true}`
		broken   = `, migrationState: {migrationUid: mig-vm, targetNode: node-b, startTimestamp: "2030-01-01T00:00:00Z", endTimestamp: "2030-01-01T00:00:00Z", completed: true, failed: true}`
		others   = ", migrationState: {migrationUid: mig-other, targetNode: node-b}"
		hotplug  = done + `, conditions: [{type: HotVCPUChange, status: "False"}]`
		required = done + `, conditions: [{type: MigrationRequired, status: "True"}]`
		nothing  = ""
		deleting = `, deletionTimestamp: "2030-01-01T00:00:00Z", deletionGracePeriodSeconds: 30`
	)
	for _, c := range []struct {
		name   string
		phase  string // initial phase of the migration
		vmi    string // phase of the VMI
		state  string
		pods   []string
		want   string
		others string // YAML of one more object to load, such as another migration
	}{
		{"accepted", "", "Running", nothing, []string{source("vm")}, "Pending", ""},
		{"another migration is under way", "", "Running", others, []string{source("vm")}, "Failed", otherMigration("Running")},
		{"another migration is over", "", "Running", others, []string{source("vm")}, "Pending", otherMigration("Succeeded")},
		{"another migration is gone", "", "Running", others, []string{source("vm")}, "Pending", ""},
		{"target pod in the cache", "Pending", "Running", nothing, []string{source("vm"), target("vm", "Pending", "")}, "Scheduling", ""},
		{"target pod not ready", "Scheduling", "Running", nothing, []string{source("vm"), target("vm", "Pending", "")}, "Scheduling", ""},
		{"target pod ready", "Scheduling", "Running", nothing, []string{source("vm"), target("vm", "Running", "")}, "Scheduled", ""},
		{"handed off", "Scheduled", "Running", handed, []string{source("vm"), target("vm", "Running", "")}, "PreparingTarget", ""},
		{"another migration's state is no hand-off", "Scheduled", "Running", others, []string{source("vm"), target("vm", "Running", "")}, "Scheduled", ""},
		{"no address yet", "PreparingTarget", "Running", handed, []string{source("vm"), target("vm", "Running", "")}, "PreparingTarget", ""},
		{"target prepared", "PreparingTarget", "Running", address, []string{source("vm"), target("vm", "Running", "")}, "TargetReady", ""},
		{"source started", "TargetReady", "Running", started, []string{source("vm"), target("vm", "Running", "")}, "Running", ""},
		{"completed", "Running", "Running", done, []string{source("vm"), target("vm", "Running", "")}, "Succeeded", ""},
		{"completed, but CPUs are still being plugged", "Running", "Running", hotplug, []string{source("vm"), target("vm", "Running", "")}, "Running", ""},
		{"completed, but another is required", "Running", "Running", required, []string{source("vm"), target("vm", "Running", "")}, "Running", ""},
		{"2: instance final", "Pending", "Failed", nothing, []string{source("vm")}, "Failed", ""},
		{"4: target pod failed", "Scheduling", "Running", nothing, []string{source("vm"), target("vm", "Failed", "")}, "Failed", ""},
		{"4: target pod succeeded", "Scheduled", "Running", nothing, []string{source("vm"), target("vm", "Succeeded", "")}, "Failed", ""},
		{"5: target pod not in the cache", "Scheduling", "Running", nothing, []string{source("vm")}, "Failed", ""},
		{"6: no state", "PreparingTarget", "Running", nothing, []string{source("vm"), target("vm", "Running", "")}, "Failed", ""},
		{"6: taken over", "Running", "Running", others, []string{source("vm"), target("vm", "Running", "")}, "Failed", ""},
		{"7: failed on the instance", "Running", "Running", broken, []string{source("vm"), target("vm", "Running", "")}, "Failed", ""},
		{"target pod terminating is not down yet", "Scheduling", "Running", nothing,
			[]string{source("vm"), target("vm", "Running", deleting)}, "Scheduling", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			docs := append([]string{vmi("vm", c.vmi, c.state), mig("vm", c.phase, "")}, c.pods...)
			if c.others != "" {
				docs = append(docs, c.others)
			}
			s := startController(t, docs...)
			s.Engine.Advance(oneReconcile)
			if got := phaseOf(s, "vm"); got != c.want {
				t.Errorf("want phase %q, found %q; steps: %v", c.want, got, s.Deeds())
			}
		})
	}
}

// otherMigration returns a second migration of the VMI "vm", with the UID mig-other.
func otherMigration(phase string) string {
	return `
apiVersion: kubevirt.io/v1
kind: VirtualMachineInstanceMigration
metadata: {name: other, namespace: default, uid: mig-other, labels: {kubevirt.io/vmi-name: vm}, annotations: {kubevirt.io/latest-observed-api-version: v1},
  finalizers: [kubevirt.io/migrationJobFinalize]}
spec: {vmiName: vm}
status: {phase: ` + phase + `}
`
}

// TestVirtControllerSourcePodUnknown checks that migrationState stays nil while the source pod is not in the
// cache.
func TestVirtControllerSourcePodUnknown(t *testing.T) {
	s := startController(t, vmi("vm", "Running", ""), mig("vm", "", ""))
	s.Engine.Advance(oneReconcile)
	if got := phaseOf(s, "vm"); got != facts.PhasePending {
		t.Errorf("want Pending, found %q", got)
	}
	if state := fakekit.Map(s.Object(facts.KindMigration, "default/vm"), "status", "migrationState"); state != nil {
		t.Errorf("want no migrationState, found %v", state)
	}
}
