package machine

import (
	"maps"
	"strconv"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
)

// updateStatus ends every reconcile that does not fail early. It derives the status from the VMI
// that was read at the beginning, and removes the VM controller's finalizer from a VMI that has
// ended.
func (p *reconciliation) updateStatus(failure *syncError) fakekit.Plan {
	p.setPresence()
	if next := p.next(); next != nil && trims(*next, p.vmi) {
		p.trim()
	}
	p.trimVolumeRequests()
	p.syncStartFailure()
	p.syncConditions(failure)
	p.set(p.printableStatus(), "printableStatus")
	plan := fakekit.Plan{}
	if failure != nil {
		plan.Err = failure
	}
	if !fakekit.Equal(fakekit.Map(p.content, "status"), fakekit.Map(p.vm.Content(), "status")) {
		plan.Writes = append(plan.Writes, p.Update(p.vm.Ref, p.content, fakekit.Status))
	}
	if p.vmi != nil && released(p.vmi) && p.vmi.HasFinalizer(facts.FinalizerVM) {
		ops := fakekit.Replace("/metadata/finalizers", p.vmi.Finalizers(), p.vmi.WithoutFinalizer(facts.FinalizerVM))
		plan.Writes = append(plan.Writes, p.PatchJSON(p.vmi.Ref, ops, ""))
	}
	return plan
}

// released reports whether the VM controller no longer needs the VMI, so its finalizer can be
// removed.
func released(vmi *facts.VMI) bool {
	return vmi.Final() || vmi.Deleting && vmi.Phase == facts.PhaseWaitingForSync
}

// set sets a status field, or removes it if value is the zero value.
func (p *reconciliation) set(value any, field string) {
	switch value {
	case false, "", int64(0):
		fakekit.Remove(p.content, "status", field)
	default:
		fakekit.Set(p.content, value, "status", field)
	}
}

// setPresence records whether a VMI exists and whether it is ready. The run strategy is recorded
// only from the first VMI on, so its presence shows whether the VM was ever started.
func (p *reconciliation) setPresence() {
	p.set(p.vmi != nil, "created")
	p.set(p.vmi != nil && p.vmi.Has(conditionReady, "True"), "ready")
	if p.vmi != nil {
		if observed, err := strconv.ParseInt(p.vmi.Annotation(facts.AnnotationGeneration), 10, 64); err == nil {
			p.set(observed, "observedGeneration")
			p.set(generationOf(p.content), "desiredGeneration")
		}
	}
	if p.vmi != nil || fakekit.String(p.content, "status", "runStrategy") != "" {
		strategy, _ := facts.RunStrategy(p.vm.Content()) // an invalid strategy would have ended the reconcile earlier
		p.set(strategy, "runStrategy")
	}
}

// trims reports whether the VM's first state change request has been handled, according to the
// cache (kubevirt.md#start-and-stop-requests). If the cache does not show a VMI's deletion yet, it
// returns true for a start request that was never acted on.
func trims(next facts.StateChange, vmi *facts.VMI) bool {
	if next.Action == facts.ActionStop {
		return vmi == nil || next.UID != vmi.UID
	}
	return fulfilsStart(next, vmi)
}

// trim removes only the VM's first state change request, because the later ones have not been
// examined.
func (p *reconciliation) trim() {
	list, _ := fakekit.Field(p.content, "status", "stateChangeRequests").([]any)
	if len(list) == 1 {
		fakekit.Remove(p.content, "status", "stateChangeRequests")
		return
	}
	fakekit.Set(p.content, list[1:], "status", "stateChangeRequests")
}

const (
	conditionReady   = "Ready"
	conditionFailure = "Failure"
)

// ownConditions are the VM conditions that are not mirrored from the VMI.
var ownConditions = map[string]bool{conditionReady: true, conditionFailure: true, conditionRestartRequired: true}

// syncConditions mirrors the VMI's conditions. While there is no VMI, the conditions mirrored from
// the last one remain (kubevirt.md#conditions).
func (p *reconciliation) syncConditions(failure *syncError) {
	p.syncReady()
	p.syncFailure(failure)
	if p.vmi == nil {
		return
	}
	mirrored := map[string]bool{}
	for _, c := range fakekit.Items(p.vmi.Content(), "status", "conditions") {
		if kind := fakekit.String(c, "type"); !ownConditions[kind] {
			mirrored[kind] = true
			fakekit.UpdateCondition(p.content, c)
		}
	}
	for _, c := range fakekit.Items(p.content, "status", "conditions") {
		if kind := fakekit.String(c, "type"); !ownConditions[kind] && !mirrored[kind] {
			fakekit.RemoveCondition(p.content, kind)
		}
	}
}

func (p *reconciliation) syncReady() {
	c := fakekit.NewCondition(p.Gate.Wall(), conditionReady, "False", "VMINotExists", "VMI does not exist")
	if p.vmi != nil {
		c["reason"], c["message"] = "VMIConditionMissing", "VMI is missing the Ready condition"
		if ready := p.vmi.Condition(conditionReady); ready != nil {
			c = maps.Clone(ready)
		}
	}
	fakekit.UpdateCondition(p.content, c)
}

func (p *reconciliation) syncFailure(failure *syncError) {
	if failure == nil {
		fakekit.RemoveCondition(p.content, conditionFailure)
		return
	}
	fakekit.UpdateCondition(p.content, fakekit.NewCondition(p.Gate.Wall(), conditionFailure, "True", failure.reason, failure.Error()))
}

// A view holds the inputs from which a VM's status.printableStatus is computed.
type view struct {
	deleting           bool
	strategy           string
	vmi                *facts.VMI // the VM's VMI; nil if there is none
	creating, stopping bool       // a creation or deletion of the VMI is expected
	failures           int64      // consecutive failed starts
	awaitsBinding      bool       // the VM should run, and has an unbound claim
	isImporting        bool       // a DataVolume allows no pod yet
	hasImportError     bool
}

func (p *reconciliation) printableStatus() string {
	strategy, _ := facts.RunStrategy(p.content) // an invalid strategy would have ended the reconcile earlier
	failures, _ := fakekit.Int(p.content, "status", "startFailure", "consecutiveFailCount")
	return printable(&view{
		deleting: p.vm.Deleting, strategy: strategy, vmi: p.vmi, failures: failures,
		creating: p.expected.Creating(p.key), stopping: p.expected.Deleting(p.key),
		awaitsBinding:  p.awaitsBinding(strategy),
		isImporting:    p.hasDataVolume(func(dv *facts.DataVolume) bool { return !dv.AllowsPod() }),
		hasImportError: p.hasDataVolume((*facts.DataVolume).HasError),
	})
}

// A row is one row of the table in kubevirt.md#printable-status.
type row struct {
	status  string
	applies func(v *view) bool
}

// rows lists the statuses in order; the first that applies wins.
var rows = []row{
	{"Terminating", func(v *view) bool { return v.deleting }},
	{"Stopping", func(v *view) bool { return v.vmi != nil && !v.vmi.Final() && (v.vmi.Deleting || v.stopping) }},
	{"Migrating", func(v *view) bool { return v.vmi != nil && v.vmi.Migrating() }},
	{"Paused", func(v *view) bool { return v.in(facts.PhaseRunning) && v.vmi.Has("Paused", "True") }},
	{"Running", func(v *view) bool { return v.in(facts.PhaseRunning) }},
	{"ErrorPvcNotFound", func(v *view) bool { return v.unsynchronized("FailedPvcNotFound") }},
	{"DataVolumeError", func(v *view) bool { return v.hasImportError }},
	{"ErrorUnschedulable", func(v *view) bool { return v.isFalse("PodScheduled", "Unschedulable") }},
	{"Provisioning", func(v *view) bool { return v.isImporting }},
	{"WaitingForVolumeBinding", func(v *view) bool { return v.awaitsBinding }},
	{"ErrImagePull", func(v *view) bool { return v.unsynchronized("ErrImagePull") }},
	{"ImagePullBackOff", func(v *view) bool { return v.unsynchronized("ImagePullBackOff") }},
	{"Starting", func(v *view) bool {
		return v.vmi == nil && v.creating || v.vmi != nil && v.vmi.Unprocessed() || v.in(facts.PhaseScheduling) || v.in(facts.PhaseScheduled)
	}},
	{"CrashLoopBackOff", func(v *view) bool {
		return (v.vmi == nil || v.vmi.Final()) && !v.creating && v.failures > 0 && retries(v.strategy)
	}},
	{"Stopped", func(v *view) bool { return v.vmi == nil && !v.creating || v.vmi != nil && v.vmi.Final() }},
	{"WaitingForReceiver", func(v *view) bool {
		return (v.vmi == nil || v.in(facts.PhaseWaitingForSync)) && v.strategy == facts.RunWaitAsReceiver
	}},
}

// printable returns a VM's printable status.
func printable(v *view) string {
	for _, r := range rows {
		if r.applies(v) {
			return r.status
		}
	}
	return "Unknown"
}

func (v *view) in(phase string) bool { return v.vmi != nil && v.vmi.Phase == phase }

func (v *view) unsynchronized(reason string) bool { return v.isFalse("Synchronized", reason) }

// isFalse reports whether the VMI has a condition of the given type that is False for the given
// reason.
func (v *view) isFalse(kind, reason string) bool {
	return v.vmi != nil && v.vmi.Has(kind, "False") && fakekit.String(v.vmi.Condition(kind), "reason") == reason
}
