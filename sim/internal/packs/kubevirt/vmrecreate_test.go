package kubevirt_test

import (
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
)

// started schedules the step that a strategy needs: a start request for Manual, or the switch to
// Halted.
func started(w *world, strategy string) {
	switch strategy {
	case facts.RunManual:
		w.At(1500*time.Millisecond, "ask for a start", func() { w.request("{action: Start}") })
	case facts.RunHalted:
		w.At(4*time.Second, "halt", func() { w.Patch(facts.KindVM, "default/vm", "", "spec: {runStrategy: Halted}") })
	}
}

// strategyAtCreation returns the strategy that a VM is created with. A VM that is to be halted runs
// first.
func strategyAtCreation(strategy string) string {
	if strategy == facts.RunHalted {
		return facts.RunAlways
	}
	return strategy
}

func lastOf(values []string) string {
	if len(values) == 0 {
		return ""
	}
	_, value, _ := strings.Cut(values[len(values)-1], " ")
	return value
}

// TestRecreation corrects the placement of an unschedulable VM at 5 s and deletes its pod or VMI at
// the same time. The outcome depends on the run strategy (kubevirt.md#unschedulable-vms).
func TestRecreation(t *testing.T) {
	for _, c := range []struct {
		strategy string
		delete   string // the kind to delete
		status   string // final printable status
		phase    string // final phase of the VMI; "-" if it is gone
	}{
		{facts.RunAlways, fakekit.KindPod, "Running", "Running"},
		{facts.RunAlways, facts.KindVMI, "Running", "Running"},
		{facts.RunRerunOnFailure, fakekit.KindPod, "Running", "Running"},
		// The VM is not restarted. The VMI counts as a failed start, so the status is
		// CrashLoopBackOff, which takes precedence over Stopped.
		{facts.RunRerunOnFailure, facts.KindVMI, "CrashLoopBackOff", "-"},
		{facts.RunManual, fakekit.KindPod, "ErrorUnschedulable", "Failed"},
		{facts.RunManual, facts.KindVMI, "Stopped", "-"},
		{facts.RunOnce, fakekit.KindPod, "ErrorUnschedulable", "Failed"},
		{facts.RunOnce, facts.KindVMI, "Running", "Running"},
		{facts.RunHalted, fakekit.KindPod, "Stopped", "-"},
		{facts.RunHalted, facts.KindVMI, "Stopped", "-"},
	} {
		t.Run(c.strategy+", "+c.delete+" deleted", func(t *testing.T) {
			s := vmScenario{machine: virtualMachine(strategyAtCreation(c.strategy), "zone: nowhere"), until: 2 * time.Minute}
			s.do = func(w *world) {
				started(w, c.strategy)
				w.At(5*time.Second, "correct and delete", func() {
					w.place()
					switch {
					case c.strategy == facts.RunHalted: // halting already deletes the VMI
					case c.delete == fakekit.KindPod:
						w.Delete(fakekit.KindPod, w.launcherKey())
					default:
						w.Delete(facts.KindVMI, "default/vm")
					}
				})
			}
			w, statuses, phases := s.run(t)
			if lastOf(statuses) != c.status || lastOf(phases) != c.phase {
				t.Errorf("want %s with the instance %s, found %v with %v", c.status, c.phase, statuses, phases)
			}
			if c.status != "Running" {
				return
			}
			if selector := fakekit.Map(w.launcher(), "spec", "nodeSelector"); selector["zone"] != nil {
				t.Errorf("want a pod with the new placement, found %v", selector)
			}
		})
	}
}

// TestSecondPod checks that the controller creates another pod if the first disappears while the
// VMI is still Pending, here because the phase update conflicted.
func TestSecondPod(t *testing.T) {
	runVMScenarios(t, []vmScenario{{name: "run", machine: virtualMachine("Always", "zone: nowhere"), do: func(w *world) {
		w.At(1055500*time.Microsecond, "touch", func() { w.Patch(facts.KindVMI, "default/vm", "", "metadata: {labels: {a: b}}") })
		w.At(1057*time.Millisecond, "delete", func() { w.Delete(fakekit.KindPod, w.launcherKey()) })
	}, phases: []string{"1.028s Pending", "1.069s Scheduling"}, check: func(t *testing.T, w *world) {
		equal(t, "pods that were created", 2, len(w.Deeds("create Pod default/virt-launcher-vm- ")))
		w.want(t, facts.KindVM, "default/vm", nil, "status", "startFailure")
	}}})
}

// TestRecreationInstants checks the timing under Always: the VMI fails and is deleted, and a new
// one is created after a back-off of 10 to 15 s.
func TestRecreationInstants(t *testing.T) {
	deletePod := func(w *world) { w.Delete(fakekit.KindPod, w.launcherKey()) }
	runVMScenarios(t, []vmScenario{
		{name: "Always, pod deleted: back-off", machine: virtualMachine("Always", "zone: nowhere"),
			do: func(w *world) { w.At(5*time.Second, "delete", func() { deletePod(w) }) },
			statuses: []string{"1.029s Starting", "1.08s ErrorUnschedulable", "5.053s CrashLoopBackOff",
				"17.065s Starting", "17.116s ErrorUnschedulable"},
			phases: []string{"1.028s Pending", "1.056s Scheduling", "5.013s Failed", "5.04s -", "17.064s Pending", "17.092s Scheduling"},
			check: func(t *testing.T, w *world) {
				w.want(t, facts.KindVM, "default/vm", int64(1), "status", "startFailure", "consecutiveFailCount")
				w.want(t, facts.KindVM, "default/vm", "2030-01-01T00:00:17Z", "status", "startFailure", "retryAfterTimestamp")
			}},
		{name: "Always, pod deleted three times: the back-off grows", machine: virtualMachine("Always", "zone: nowhere"), until: 5 * time.Minute,
			do: func(w *world) {
				for _, at := range []time.Duration{5, 25, 100} {
					w.At(at*time.Second, "delete", func() { deletePod(w) })
				}
			},
			// The failures at 5.025, 25.025 and 100.025 s are followed by back-offs of 12 s (range
			// 10-15), 51 s (40-60) and 90 s (90-135).
			phases: []string{"1.028s Pending", "1.056s Scheduling", "5.013s Failed", "5.04s -",
				"17.064s Pending", "17.092s Scheduling", "25.013s Failed", "25.04s -",
				"1m16.064s Pending", "1m16.092s Scheduling", "1m40.013s Failed", "1m40.04s -",
				"3m10.064s Pending", "3m10.092s Scheduling"}},
	})
}
