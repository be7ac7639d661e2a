package kubevirt_test

import (
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
)

// zones puts node-b in the zone "here". No node is in the zone "nowhere".
func zones(w *world) {
	w.Patch(fakekit.KindNode, "node-b", "", "metadata: {labels: {zone: here}}")
}

// TestPlacementChange changes a VM's placement to an existing zone in each phase of its VMI. The
// VMI is patched in every phase, but its pod never is (kubevirt.md#live-updates).
func TestPlacementChange(t *testing.T) {
	for _, c := range []struct {
		name      string
		selector  string // initial node selector
		at        time.Duration
		instance  string // the VMI's zone 50 ms after the change
		pod       string // the pod's final zone
		status    string // final printable status
		node      string
		placement string // final status of NodePlacementNotMatched
	}{
		{"before the instance", "zone: nowhere", 1020 * time.Millisecond, "here", "here", "Running", "node-b", "False"},
		{"Pending, no pod yet", "zone: nowhere", 1030 * time.Millisecond, "here", "here", "Running", "node-b", "False"},
		{"Pending, the pod is rendered before the patch arrives", "zone: nowhere", 1045 * time.Millisecond, "here", "nowhere", "ErrorUnschedulable", "", ""},
		{"Scheduling, unschedulable", "zone: nowhere", 5 * time.Second, "here", "nowhere", "ErrorUnschedulable", "", ""},
		{"Scheduling, bound", "", 2 * time.Second, "here", "-", "Running", "node-a", "True"},
		{"Scheduled", "", 3500 * time.Millisecond, "here", "-", "Running", "node-a", "True"},
		{"Running", "", 10 * time.Second, "here", "-", "Running", "node-a", "True"},
	} {
		t.Run(c.name, func(t *testing.T) {
			runVMScenarios(t, []vmScenario{{name: "run", machine: virtualMachine("Always", c.selector), do: func(w *world) {
				zones(w)
				w.At(c.at, "change", func() {
					w.Patch(facts.KindVM, "default/vm", "", "spec: {template: {spec: {nodeSelector: {zone: here}}}}")
				})
				w.At(c.at+50*time.Millisecond, "look", func() {
					if got := field(w.Object(facts.KindVMI, "default/vm"), "spec", "nodeSelector", "zone"); got != c.instance {
						t.Errorf("want the instance's zone %q, found %q", c.instance, got)
					}
				})
			}, check: func(t *testing.T, w *world) {
				vm, vmi := w.Object(facts.KindVM, "default/vm"), w.Object(facts.KindVMI, "default/vm")
				found := []string{field(w.launcher(), "spec", "nodeSelector", "zone"), field(vm, "status", "printableStatus"),
					fakekit.String(vmi, "status", "nodeName"), fakekit.String(fakekit.Condition(vmi, "NodePlacementNotMatched"), "status")}
				equal(t, "zone of the pod, status, node, NodePlacementNotMatched", []string{c.pod, c.status, c.node, c.placement}, found)
			}}})
		})
	}
}

// TestOldPlacementMatches checks that correcting the VM's rules does not trigger the scheduler, but
// a node that starts to match the pod's old rules does (kubevirt.md#unschedulable-vms).
func TestOldPlacementMatches(t *testing.T) {
	runVMScenarios(t, []vmScenario{{name: "run", machine: virtualMachine("Always", "zone: nowhere"), until: 2 * time.Minute, do: func(w *world) {
		zones(w)
		w.At(5*time.Second, "change", func() {
			w.Patch(facts.KindVM, "default/vm", "", "spec: {template: {spec: {nodeSelector: {zone: here}}}}")
		})
		w.At(20*time.Second, "a label that does not matter", func() { w.Patch(fakekit.KindNode, "node-a", "", "metadata: {labels: {rack: one}}") })
		w.At(30*time.Second, "the old zone appears", func() { w.Patch(fakekit.KindNode, "node-a", "", "metadata: {labels: {zone: nowhere}}") })
	}, statuses: []string{"1.029s Starting", "1.08s ErrorUnschedulable", "30.034s Starting", "33.042s Running"},
		check: func(t *testing.T, w *world) {
			equal(t, "scheduling attempts", []string{
				"1.061s kube-scheduler: work Pod " + w.launcherKey() + " #1",
				"30.007s kube-scheduler: work Pod " + w.launcherKey() + " #2",
			}, w.Deeds("kube-scheduler: work"))
		}}})
}
