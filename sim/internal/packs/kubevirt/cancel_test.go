package kubevirt_test

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
)

// cancelScenarios delete the migration in each of its phases (kubevirt.md#failed-migrations).
var cancelScenarios = []*scenario{
	{name: "cancel in Pending, before the pod", during: facts.PhasePending, do: cancel,
		phases: []string{"1.026s Pending", "1.039s Failed", "1.052s -"}, check: checkCancelledEarly},
	{name: "cancel in Scheduling", during: facts.PhaseScheduling, do: cancel,
		phases: []string{"1.026s Pending", "1.052s Scheduling", "1.066s Failed", "1.078s -"}, check: checkCancelledEarly},
	{name: "cancel in Scheduled", during: facts.PhaseScheduled, do: cancel,
		phases: []string{"1.026s Pending", "1.052s Scheduling", "3.563s Scheduled", "3.577s Failed", "3.589s -"}, check: checkCancelledEarly},
	{name: "cancel in PreparingTarget waits until Running", during: facts.PhasePreparingTarget, do: cancel,
		phases: []string{"1.026s Pending", "1.052s Scheduling", "3.563s Scheduled", "3.589s PreparingTarget",
			"4.094s TargetReady", "4.107s Running", "4.133s Failed", "4.159s -"}, check: checkAborted},
	{name: "cancel in TargetReady", during: facts.PhaseTargetReady, do: cancel,
		phases: []string{"1.026s Pending", "1.052s Scheduling", "3.563s Scheduled", "3.589s PreparingTarget",
			"4.094s TargetReady", "4.12s Running", "4.146s Failed", "4.172s -"}, check: checkAborted},
	{name: "cancel in Running", during: facts.PhaseRunning, do: cancel,
		phases: []string{"1.026s Pending", "1.052s Scheduling", "3.563s Scheduled", "3.589s PreparingTarget",
			"4.094s TargetReady", "4.107s Running", "4.133s Failed", "4.159s -"}, check: checkAborted},
	{name: "delete after Succeeded", during: facts.PhaseSucceeded, do: cancel,
		phases: []string{"1.026s Pending", "1.052s Scheduling", "3.563s Scheduled", "3.589s PreparingTarget",
			"4.094s TargetReady", "4.107s Running", "14.1s Succeeded", "14.124s -"}},
}

func cancel(w *world) { w.Delete(facts.KindMigration, theMigration) }

// checkCancelledEarly checks a cancellation before the migration is handed to virt-handler: the
// target pod is deleted, and the VMI has no migration state.
func checkCancelledEarly(t *testing.T, w *world) {
	w.gone(t, facts.KindMigration, theMigration)
	w.want(t, facts.KindVMI, theVMI, nil, "status", "migrationState")
	w.want(t, facts.KindVMI, theVMI, "node-a", "status", "nodeName")
	if w.target() != nil {
		t.Error("want the target pod gone, found it")
	}
}

// checkAborted checks a cancellation after the migration was handed to virt-handler: the source
// node aborts the transfer.
func checkAborted(t *testing.T, w *world) {
	w.gone(t, facts.KindMigration, theMigration)
	w.want(t, facts.KindVMI, theVMI, true, "status", "migrationState", "abortRequested")
	w.want(t, facts.KindVMI, theVMI, "Succeeded", "status", "migrationState", "abortStatus")
	w.want(t, facts.KindVMI, theVMI, true, "status", "migrationState", "failed")
	w.want(t, facts.KindVMI, theVMI, "node-a", "status", "nodeName")
	if pod := w.target(); pod == nil || pod.Content()["status"].(map[string]any)["phase"] != facts.PhaseFailed {
		t.Error("want the target pod Failed and its object still there")
	}
}
