package machine

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
)

// watchStorage starts the informers that a VM needs. The VM may be nil.
func (c *Controller) watchStorage(vm *facts.VM) {
	if vm == nil {
		return
	}
	volumes := vm.ClaimVolumes()
	if len(volumes) > 0 {
		c.Storage.WatchClaims()
	}
	if len(dataVolumeTemplates(vm)) > 0 || slices.ContainsFunc(volumes, func(v facts.ClaimVolume) bool { return v.IsDataVolume }) {
		c.Storage.WatchDataVolumes()
	}
}

// awaitsBinding reports whether the VM should run, and has a claim without a volume.
func (p *reconciliation) awaitsBinding(strategy string) bool {
	return p.shouldRun(strategy) && slices.ContainsFunc(p.vm.ClaimVolumes(), func(v facts.ClaimVolume) bool {
		claim := p.Storage.Claim(p.vm.Sibling(v.Claim))
		return claim != nil && claim.Status.Phase != corev1.ClaimBound
	})
}

// shouldRun reports whether the run strategy starts the VM, or leaves its VMI running.
func (p *reconciliation) shouldRun(strategy string) bool {
	next := decide(strategy, fakekit.String(p.content, "status", "runStrategy"), p.vmi, p.next())
	switch {
	case strategy == facts.RunAlways:
		return true
	case p.vmi == nil:
		return next == start || next == startGated
	}
	return next == nothing && strategy != facts.RunOnce
}
