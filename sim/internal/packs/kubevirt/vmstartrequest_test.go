package kubevirt_test

import (
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
)

// A VMI that is deleted before the controller's next reconcile has still fulfilled its start request
// (kubevirt.md#start-and-stop-requests).
func TestShortLivedInstanceFulfilsItsStartRequest(t *testing.T) {
	w := newVMWorld(t, nil)
	w.create(time.Second, virtualMachine(facts.RunManual, ""))
	startManually(w)
	w.At(1518*time.Millisecond, "delete", func() { w.Delete(facts.KindVMI, "default/vm") }) // 4 ms after the creation
	w.Engine.Advance(time.Minute)
	equal(t, "VMIs", 0, len(w.API.List(facts.KindVMI, "default")))
	equal(t, "requests", 0, len(facts.StateChanges(w.Object(facts.KindVM, "default/vm"))))
}

// The fixtures have the finalizer of v1.6.2, and the fake's own VMIs have that of newer versions.
func TestBothFinalizersOfAnInstanceAreRemoved(t *testing.T) {
	for _, finalizer := range []string{"foregroundDeleteVirtualMachine", facts.FinalizerVMI} {
		w := newVMWorld(t, nil)
		w.Load("{apiVersion: kubevirt.io/v1, kind: VirtualMachineInstance, metadata: {name: vm, namespace: default, finalizers: [" + finalizer +
			"]}, spec: {domain: {devices: {}}}, status: {phase: Succeeded}}")
		w.At(time.Second, "delete", func() { w.Delete(facts.KindVMI, "default/vm") })
		w.Engine.Advance(time.Minute)
		equal(t, "VMIs with "+finalizer, 0, len(w.API.List(facts.KindVMI, "default")))
	}
}
