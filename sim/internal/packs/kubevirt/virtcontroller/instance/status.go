package instance

import (
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
)

// writeStatus derives the VMI's status from its pod and writes it. It updates the whole object
// while the controller owns the VMI, and patches single fields while virt-handler does
// (kubevirt.md#writes).
func (p *reconciliation) writeStatus(failure *syncError) fakekit.Plan {
	content := fakekit.Edit(p.vmi.Content())
	p.setActivePods(content)
	p.syncReady(content)
	p.syncDataVolumesReady(content)
	handled := p.vmi.Phase == facts.PhaseScheduled || p.vmi.Phase == facts.PhaseRunning
	switch {
	case p.vmi.Unprocessed():
		p.unprocessed(content)
	case p.vmi.Phase == facts.PhaseScheduling:
		p.scheduling(content)
	case p.vmi.Final():
		p.final(content)
	case p.vmi.Phase == facts.PhaseWaitingForSync:
		p.waitingForSync(content)
	case handled:
		p.handedOff(content)
	}
	plan := fakekit.Plan{}
	switch {
	case failure == nil:
	case failure.reason == claimNotFound: // the claim's event enqueues the VMI
		fakekit.UpdateCondition(content, fakekit.NewCondition(p.now(), conditionPodScheduled, "False", "Unschedulable", failure.Error()))
	default:
		plan.Err = failure
	}
	if handled {
		if ops := p.changes(content); len(ops) > 0 {
			plan.Writes = []fakekit.Write{p.PatchJSON(p.vmi.Ref, ops, "")}
		}
		return plan
	}
	p.syncSynchronized(content, failure)
	if !fakekit.Equal(content, p.vmi.Content()) {
		plan.Writes = []fakekit.Write{p.update(content)}
	}
	return plan
}

func (p *reconciliation) enter(content map[string]any, phase string) {
	facts.EnterPhase(content, phase, p.now())
}

// unprocessed updates the status in phases "" and Pending (kubevirt.md#phases-of-a-vmi).
func (p *reconciliation) unprocessed(content map[string]any) {
	switch {
	case p.pod != nil:
		p.enter(content, facts.PhaseScheduling)
	case p.vmi.Deleting:
		p.enter(content, facts.PhaseFailed)
	case p.vmi.Annotation(facts.AnnotationReceiver) == "true":
		p.enter(content, facts.PhaseWaitingForSync)
	default:
		p.enter(content, facts.PhasePending)
	}
}

// scheduling updates the status in phase Scheduling.
func (p *reconciliation) scheduling(content map[string]any) {
	if p.pod == nil {
		p.enter(content, facts.PhaseFailed)
		return
	}
	p.syncPodScheduled(content)
	switch {
	case p.pod.Ready && !p.vmi.Deleting:
		p.enter(content, facts.PhaseScheduled)
		p.syncVolumeStatus(content)
		fakekit.Set(content, p.pod.NodeName, "status", "nodeName")
		fakekit.Set(content, "Unix", "status", "migrationTransport")
		fakekit.Set(content, p.pod.NodeName, "metadata", "labels", facts.LabelNodeName)
	case p.pod.Down() || p.pod.Deleting:
		p.enter(content, facts.PhaseFailed)
	}
}

// dropOwnFinalizer removes the VMI controller's finalizer under both of its names (kubevirt.md#finalizers).
func dropOwnFinalizer(vmi map[string]any) {
	for _, name := range []string{facts.FinalizerVMI, "foregroundDeleteVirtualMachine"} {
		fakekit.DropFinalizer(vmi, name)
	}
}

// final removes the VMI finalizer once the cache has no pod of the VMI. It also removes the VM
// controller's finalizer if the VM is gone, since nothing else would.
func (p *reconciliation) final(content map[string]any) {
	if len(p.PodsOf(p.vmi)) == 0 {
		dropOwnFinalizer(content)
	}
	if p.OwnerVM(p.vmi) == nil {
		fakekit.DropFinalizer(content, facts.FinalizerVM)
	}
}

// waitingForSync handles a VMI that waits to receive a migration. Such a VMI never reaches a final
// phase, so a deletion removes its finalizers directly.
func (p *reconciliation) waitingForSync(content map[string]any) {
	switch {
	case p.vmi.Deleting:
		dropOwnFinalizer(content)
		if p.OwnerVM(p.vmi) == nil {
			fakekit.DropFinalizer(content, facts.FinalizerVM)
		}
	case p.pod != nil:
		p.enter(content, facts.PhaseScheduling)
	}
}

// handedOff makes virt-controller's status updates in phases Scheduled and Running, when
// virt-handler owns the VMI. A pod that has terminated but still exists is left to virt-handler.
func (p *reconciliation) handedOff(content map[string]any) {
	if p.pod == nil {
		fakekit.Set(content, facts.PhaseFailed, "status", "phase")
		return
	}
	p.syncVolumeStatus(content)
	if p.Fork() && p.vmi.Phase == facts.PhaseRunning {
		p.syncPlacement(content)
	}
}

// changes returns the JSON patch from the VMI as read to content. The patch tests each value that
// it replaces.
func (p *reconciliation) changes(content map[string]any) []fakekit.Op {
	var ops []fakekit.Op
	for _, field := range []string{"conditions", "activePods", "phase", "volumeStatus"} {
		was, is := fakekit.Field(p.vmi.Content(), "status", field), fakekit.Field(content, "status", field)
		if !fakekit.Equal(was, is) {
			ops = append(ops, fakekit.Replace("/status/"+field, was, is)...)
		}
	}
	return ops
}

// setActivePods sets status.activePods to all pods that the VMI owns, including terminated ones.
func (p *reconciliation) setActivePods(content map[string]any) {
	active := map[string]any{}
	for _, pod := range p.PodsOf(p.vmi) {
		active[pod.UID] = pod.NodeName
	}
	was := fakekit.Field(content, "status", "activePods")
	if len(active) == 0 && was == nil || fakekit.Equal(active, was) {
		return
	}
	fakekit.Set(content, active, "status", "activePods")
}
