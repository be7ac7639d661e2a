package kubevirt_test

import (
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
)

// guest shuts down or crashes the VM from inside the guest at the given time.
func guest(at time.Duration, action string) func(*world) {
	return func(w *world) {
		w.At(at, "guest", func() {
			w.Patch(facts.KindVMI, "default/vm", "", "metadata: {annotations: {vmreplay/guest: "+action+"}}")
		})
	}
}

func both(fs ...func(*world)) func(*world) {
	return func(w *world) {
		for _, f := range fs {
			f(w)
		}
	}
}

func startManually(w *world) { started(w, facts.RunManual) }

// TestLifecycle checks the phases and statuses that a VM goes through after its creation.
func TestLifecycle(t *testing.T) {
	const crash, shutdown = facts.GuestCrash, facts.GuestShutdown
	running := []string{"1.028s Pending", "1.056s Scheduling", "3.078s Scheduled", "4.083s Running"}
	manually := []string{"1.514s Pending", "1.542s Scheduling", "3.564s Scheduled", "4.569s Running"}
	add := func(to []string, more ...string) []string { return append(append([]string{}, to...), more...) }
	runVMScenarios(t, []vmScenario{
		{name: "Always starts", machine: virtualMachine("Always", ""), phases: running,
			statuses: []string{"1.029s Starting", "4.096s Running"}},
		{name: "Manual waits to be asked", machine: virtualMachine("Manual", ""), phases: []string{}, statuses: []string{"1.027s Stopped"}},
		{name: "Manual starts when asked", machine: virtualMachine("Manual", ""), do: startManually, phases: manually,
			statuses: []string{"1.027s Stopped", "1.515s Starting", "4.582s Running"}},
		{name: "Halted does not start", machine: virtualMachine("Halted", ""), phases: []string{}, statuses: []string{"1.027s Stopped"}},
		{name: "running: true is Always", machine: strings.Replace(virtualMachine("", ""), "runStrategy: ", "running: true", 1), phases: running},
		{name: "running: false is Halted", machine: strings.Replace(virtualMachine("", ""), "runStrategy: ", "running: false", 1), phases: []string{}},
		{name: "both are an error", machine: strings.Replace(virtualMachine("Always", ""), "runStrategy", "running: true\n  runStrategy", 1),
			until: 5 * time.Second, phases: []string{}, statuses: []string{}},
		{name: "Halted and asked to start becomes Always", machine: virtualMachine("Halted", ""), do: startManually,
			check: func(t *testing.T, w *world) {
				w.want(t, facts.KindVM, "default/vm", "Always", "spec", "runStrategy")
				w.want(t, facts.KindVM, "default/vm", "Running", "status", "printableStatus")
			}},
		{name: "shut down by the guest, Always: started again, without back-off", machine: virtualMachine("Always", ""),
			do: guest(10*time.Second, shutdown), phases: add(running, "10.005s Succeeded", "11.014s -", "11.028s Pending", "11.056s Scheduling", "13.078s Scheduled", "14.083s Running")},
		{name: "crash, Always: the same", machine: virtualMachine("Always", ""),
			do: guest(10*time.Second, crash), phases: add(running, "10.005s Failed", "11.014s -", "11.028s Pending", "11.056s Scheduling", "13.078s Scheduled", "14.083s Running")},
		{name: "shut down, RerunOnFailure: stays stopped", machine: virtualMachine("RerunOnFailure", ""),
			do: guest(10*time.Second, shutdown), phases: add(running, "10.005s Succeeded", "11.014s -"),
			check: func(t *testing.T, w *world) {
				w.want(t, facts.KindVM, "default/vm", "Stopped", "status", "printableStatus")
			}},
		{name: "crash, RerunOnFailure: started again", machine: virtualMachine("RerunOnFailure", ""),
			do: guest(10*time.Second, crash), check: func(t *testing.T, w *world) {
				w.want(t, facts.KindVM, "default/vm", "Running", "status", "printableStatus")
				w.want(t, facts.KindVM, "default/vm", nil, "status", "stateChangeRequests")
			}},
		{name: "crash, Manual: stays Failed", machine: virtualMachine("Manual", ""), do: both(startManually, guest(10*time.Second, crash)),
			phases: add(manually, "10.005s Failed"), check: func(t *testing.T, w *world) {
				w.want(t, facts.KindVM, "default/vm", "Stopped", "status", "printableStatus")
			}},
		{name: "crash, Once: stays Failed", machine: virtualMachine("Once", ""), do: guest(10*time.Second, crash), phases: add(running, "10.005s Failed")},
		{name: "a restart: [Stop, Start]", machine: virtualMachine("Manual", ""), do: both(startManually, func(w *world) {
			w.At(10*time.Second, "restart", func() {
				w.request("{action: Stop, uid: " + w.uid(facts.KindVMI, "default/vm") + "}, {action: Start}")
			})
		}), statuses: []string{"1.027s Stopped", "1.515s Starting", "4.582s Running", "10.015s Stopping", "11.031s Stopped", "11.07s Starting", "14.137s Running"}},
		{name: "a request to stop another instance is dropped", machine: virtualMachine("Manual", ""), do: both(startManually, func(w *world) {
			w.At(10*time.Second, "stop", func() { w.request("{action: Stop, uid: another}") })
		}), phases: manually, check: func(t *testing.T, w *world) {
			w.want(t, facts.KindVM, "default/vm", nil, "status", "stateChangeRequests")
		}},
		{name: "WaitAsReceiver waits, and can be deleted", machine: virtualMachine("WaitAsReceiver", ""), do: func(w *world) {
			w.At(10*time.Second, "delete", func() { w.Delete(facts.KindVM, "default/vm") })
		}, phases: []string{"1.028s Pending", "1.054s WaitingForSync", "10.039s -"}, statuses: []string{"1.029s Starting", "1.067s WaitingForReceiver", "10.015s Terminating", "10.052s -"}},
		{name: "halted after a start", machine: virtualMachine("Always", ""), do: func(w *world) { started(w, facts.RunHalted) },
			statuses: []string{"1.029s Starting", "4.016s Stopping", "5.032s Stopped"}},
		{name: "deleted while it runs", machine: virtualMachine("Always", ""), do: func(w *world) {
			w.At(10*time.Second, "delete", func() { w.Delete(facts.KindVM, "default/vm") })
		}, statuses: []string{"1.029s Starting", "4.096s Running", "10.015s Terminating", "11.055s -"},
			check: func(t *testing.T, w *world) {
				w.gone(t, facts.KindVM, "default/vm")
				w.gone(t, facts.KindVMI, "default/vm")
				equal(t, "pods", 0, len(w.API.List(fakekit.KindPod, "default")))
			}},
		{name: "deleted while nothing runs", machine: virtualMachine("Manual", ""), do: func(w *world) {
			w.At(10*time.Second, "delete", func() { w.Delete(facts.KindVM, "default/vm") })
		}, statuses: []string{"1.027s Stopped", "10.013s -"}},
		{name: "a guest that takes too long is destroyed", machine: strings.Replace(virtualMachine("Manual", ""), "domain:", "terminationGracePeriodSeconds: 5\n      domain:", 1),
			settings: map[string]string{"virt-handler.shutdown": "6s", "kubelet.stopLatency": "20s"}, do: both(startManually, func(w *world) {
				w.At(10*time.Second, "delete", func() { w.Delete(facts.KindVMI, "default/vm") })
			}), phases: add(manually, "15.005s Failed", "30.029s -")},
	})
}

// TestPodScheduledSurvives checks that conditions mirrored from the VMI remain after it is gone
// (kubevirt.md#conditions). Ready and Failure follow their own rules.
func TestPodScheduledSurvives(t *testing.T) {
	runVMScenarios(t, []vmScenario{{name: "run", machine: virtualMachine("Manual", "zone: nowhere"), do: both(startManually, func(w *world) {
		w.At(5*time.Second, "delete", func() { w.Delete(facts.KindVMI, "default/vm") })
	}), check: func(t *testing.T, w *world) {
		vm := w.Object(facts.KindVM, "default/vm")
		scheduled, ready := fakekit.Condition(vm, "PodScheduled"), fakekit.Condition(vm, "Ready")
		equal(t, "status and conditions", []string{"Stopped", "False", "Unschedulable", "False", "VMINotExists"}, []string{
			field(vm, "status", "printableStatus"), field(scheduled, "status"), field(scheduled, "reason"), field(ready, "status"), field(ready, "reason")})
	}}})
}

// TestStatusFields checks status.created, status.ready, the generations and the last observed run
// strategy.
func TestStatusFields(t *testing.T) {
	runVMScenarios(t, []vmScenario{{name: "run", machine: virtualMachine("Always", ""), do: func(w *world) {
		checkAt := func(at time.Duration, want map[string]any) {
			w.At(at, "look", func() {
				found := map[string]any{}
				for _, name := range []string{"created", "ready", "runStrategy", "desiredGeneration", "observedGeneration"} {
					if v := fakekit.Field(w.Object(facts.KindVM, "default/vm"), "status", name); v != nil {
						found[name] = v
					}
				}
				equal(w.T.(*testing.T), at.String(), want, found)
			})
		}
		checkAt(1030*time.Millisecond, map[string]any{}) // the VMI is not in the cache yet
		checkAt(2*time.Second, map[string]any{"created": true, "runStrategy": "Always", "desiredGeneration": int64(1), "observedGeneration": int64(1)})
		checkAt(9*time.Second, map[string]any{"created": true, "ready": true, "runStrategy": "Always", "desiredGeneration": int64(1), "observedGeneration": int64(1)})
		// The template is unchanged, so the VMI adopts the new generation.
		w.At(10*time.Second, "Manual", func() { w.Patch(facts.KindVM, "default/vm", "", "spec: {runStrategy: Manual}") })
		checkAt(11*time.Second, map[string]any{"created": true, "ready": true, "runStrategy": "Manual", "desiredGeneration": int64(2), "observedGeneration": int64(2)})
		// The template changes, so the VMI keeps its generation.
		otherModel(20 * time.Second)(w)
		checkAt(21*time.Second, map[string]any{"created": true, "ready": true, "runStrategy": "Manual", "desiredGeneration": int64(3), "observedGeneration": int64(2)})
	}}})
}
