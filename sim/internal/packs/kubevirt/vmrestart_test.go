package kubevirt_test

import (
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
)

// otherModel changes the CPU model, which cannot be updated live, at the given time.
func otherModel(at time.Duration) func(w *world) {
	return func(w *world) {
		w.At(at, "change the CPU model", func() {
			w.Patch(facts.KindVM, "default/vm", "", "spec: {template: {spec: {domain: {cpu: {model: Skylake}}}}}")
		})
	}
}

func restartRequired(w *world) string {
	c := fakekit.Condition(w.Object(facts.KindVM, "default/vm"), "RestartRequired")
	return fakekit.String(c, "status") + " " + fakekit.String(c, "message")
}

const nonLive = "True a non-live-updatable field was changed in the template spec"

// TestRestartRequired checks that Deckhouse's KubeVirt fork restarts an unscheduled VM that
// requires a restart, and that upstream KubeVirt does not (kubevirt.md#deckhouses-fork).
func TestRestartRequired(t *testing.T) {
	manual := func(do ...func(*world)) func(*world) {
		return func(w *world) {
			started(w, facts.RunManual)
			for _, f := range do {
				f(w)
			}
		}
	}
	placed := func(at time.Duration) func(*world) {
		return func(w *world) { w.At(at, "place", func() { w.place() }) }
	}
	required := func(want string) func(*testing.T, *world) {
		return func(t *testing.T, w *world) { equal(t, "RestartRequired", want, restartRequired(w)) }
	}
	runVMScenarios(t, []vmScenario{
		{name: "running: shown, nothing done", machine: virtualMachine("Manual", ""), do: manual(otherModel(10 * time.Second)),
			phases: []string{"1.514s Pending", "1.542s Scheduling", "3.564s Scheduled", "4.569s Running"}, check: required(nonLive)},
		{name: "unscheduled, fork: restarted", machine: virtualMachine("Manual", "zone: nowhere"), do: manual(otherModel(5 * time.Second)),
			phases: []string{"1.514s Pending", "1.542s Scheduling", "5.04s Failed", "5.066s -", "5.08s Pending", "5.108s Scheduling"},
			check: func(t *testing.T, w *world) {
				required(" ")(t, w) // the new start cleared the RestartRequired condition
				equal(t, "CPU selector of the new pod", "true", field(w.launcher(), "spec", "nodeSelector", "cpu-model.node.kubevirt.io/Skylake"))
			}},
		{name: "unscheduled, stock: left", settings: map[string]string{"kubevirt.flavour": "stock"},
			machine: virtualMachine("Manual", "zone: nowhere"), do: manual(otherModel(5 * time.Second)),
			phases: []string{"1.514s Pending", "1.542s Scheduling"}, check: required(nonLive)},
		{name: "scheduled already, fork: left", machine: virtualMachine("Manual", ""), do: manual(otherModel(3600 * time.Millisecond)),
			phases: []string{"1.514s Pending", "1.542s Scheduling", "3.564s Scheduled", "4.569s Running"}, check: required(nonLive)},
		// The cache has the start request before it has the VMI's deletion. The request is dropped,
		// and nothing starts the VM again.
		{name: "the fork's request to start is dropped", machine: virtualMachine("Manual", "zone: nowhere"),
			do: manual(func(w *world) {
				w.At(4*time.Second, "lag", func() { w.Engine.Lag("virt-controller", facts.KindVMI, "", time.Second) })
			}, otherModel(5*time.Second)),
			check: func(t *testing.T, w *world) {
				w.gone(t, facts.KindVMI, "default/vm")
				w.want(t, facts.KindVM, "default/vm", "Stopped", "status", "printableStatus")
				w.want(t, facts.KindVM, "default/vm", nil, "status", "stateChangeRequests")
			}},
		{name: "RestartRequired blocks live updates", machine: virtualMachine("Manual", ""),
			do:    manual(otherModel(10*time.Second), func(w *world) { zones(w) }, moved(20*time.Second)),
			check: func(t *testing.T, w *world) { equal(t, "zone of the instance", "-", instanceZone(w)) }},
		{name: "the change is reverted, v1.6.2: the condition stays", machine: virtualMachine("Manual", ""),
			do: manual(otherModel(10*time.Second), sameModel(20*time.Second)), check: required(nonLive)},
		{name: "the change is reverted, head: the condition is cleared", machine: virtualMachine("Manual", ""),
			settings: map[string]string{"kubevirt.version": "head"},
			do:       manual(otherModel(10*time.Second), sameModel(20*time.Second)), check: required(" ")},
		{name: "Stage: any difference counts, the instance is never patched", machine: virtualMachine("Manual", "zone: nowhere"),
			settings: map[string]string{"kubevirt.vmRolloutStrategy": "Stage", "kubevirt.flavour": "stock"},
			do:       manual(placed(5 * time.Second)),
			check: func(t *testing.T, w *world) {
				required(nonLive)(t, w)
				equal(t, "zone of the instance", "nowhere", instanceZone(w))
			}},
		{name: "Stage, fork: an unscheduled machine takes its new placement by a restart", machine: virtualMachine("Manual", "zone: nowhere"),
			settings: map[string]string{"kubevirt.vmRolloutStrategy": "Stage"}, do: manual(placed(5 * time.Second)),
			check: func(t *testing.T, w *world) {
				w.want(t, facts.KindVM, "default/vm", "Running", "status", "printableStatus")
			}},
		{name: "a restart clears it", machine: virtualMachine("Manual", ""),
			do: manual(otherModel(10*time.Second), func(w *world) {
				w.Patch(fakekit.KindNode, "node-b", "", `metadata: {labels: {cpu-model.node.kubevirt.io/Skylake: "true"}}`)
				w.At(20*time.Second, "restart", func() {
					w.request("{action: Stop, uid: " + w.uid(facts.KindVMI, "default/vm") + "}, {action: Start}")
				})
			}), check: func(t *testing.T, w *world) {
				required(" ")(t, w)
				w.want(t, facts.KindVMI, "default/vm", "node-b", "status", "nodeName")
			}},
	})
}

func moved(at time.Duration) func(*world) {
	return func(w *world) {
		w.At(at, "move", func() {
			w.Patch(facts.KindVM, "default/vm", "", "spec: {template: {spec: {nodeSelector: {zone: here}}}}")
		})
	}
}

func sameModel(at time.Duration) func(*world) {
	return func(w *world) {
		w.At(at, "change the CPU model back", func() {
			w.Patch(facts.KindVM, "default/vm", "", "spec: {template: {spec: {domain: {cpu: {model: null}}}}}")
		})
	}
}

func instanceZone(w *world) string {
	return field(w.Object(facts.KindVMI, "default/vm"), "spec", "nodeSelector", "zone")
}
