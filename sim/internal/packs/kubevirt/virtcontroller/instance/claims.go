package instance

import (
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/packs/internal/hotplug"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
)

// watchStorage starts the informers that a VMI needs. The VMI may be nil.
func (c *Controller) watchStorage(vmi *facts.VMI) {
	if vmi != nil && hasClaims(vmi) {
		c.Storage.WatchClaims()
	}
}

// hasClaims reports whether a VMI has a volume with a claim. A hot-plugged volume counts until it has left the status.
func hasClaims(vmi *facts.VMI) bool { return len(vmi.ClaimVolumes()) > 0 || hotplug.IsUsedBy(vmi) }

// ClaimChanged enqueues the VMIs that use the claim with a key.
func (c *Controller) ClaimChanged(key string) {
	for _, vmi := range c.VMIs.List() {
		if slices.ContainsFunc(vmi.ClaimVolumes(), func(v facts.ClaimVolume) bool { return vmi.Sibling(v.Claim) == key }) {
			c.queue.Add(vmi.Key())
		}
	}
}

// claim returns a cached claim in the VMI's namespace, or nil.
func (p *reconciliation) claim(name string) *corev1.PersistentVolumeClaim {
	return p.Storage.Claim(p.vmi.Sibling(name))
}

// checkLauncherClaims fails if a claim of the launcher does not exist (kubevirt.md#claims-and-datavolumes).
func (p *reconciliation) checkLauncherClaims() *syncError {
	for _, volume := range p.vmi.LauncherVolumes() {
		switch {
		case p.Storage.Err != nil:
			return &syncError{failedCreatePod, fmt.Errorf("watching storage: %w", p.Storage.Err)}
		case p.claim(volume.Claim) == nil:
			return &syncError{claimNotFound, fmt.Errorf("PVC %s does not exist, waiting for it to appear", p.vmi.Sibling(volume.Claim))}
		}
	}
	return nil
}

// awaitsImport reports whether a claim of the launcher is still being filled.
func (p *reconciliation) awaitsImport() bool {
	return slices.ContainsFunc(p.vmi.LauncherVolumes(), func(v facts.ClaimVolume) bool { return p.Storage.AwaitsImport(p.vmi.Sibling(v.Claim)) })
}

// syncDataVolumesReady sets the condition DataVolumesReady of a VMI that uses a DataVolume.
func (p *reconciliation) syncDataVolumesReady(content map[string]any) {
	var phases []string
	for _, volume := range p.vmi.ClaimVolumes() {
		if dv := p.Storage.DataVolume(p.vmi.Sibling(volume.Claim)); dv != nil {
			phases = append(phases, dv.Phase)
		}
	}
	const condition = "DataVolumesReady"
	switch {
	case slices.ContainsFunc(phases, func(phase string) bool { return phase != facts.PhaseSucceeded }):
		fakekit.UpdateCondition(content, fakekit.NewCondition(p.now(), condition, "False", "NotAllDVsReady", "Not all of the VMI's DVs are ready"))
	case len(phases) > 0:
		fakekit.UpdateCondition(content, fakekit.NewCondition(p.now(), condition, "True", "AllDVsReady", "All of the VMI's DVs are bound and ready"))
	}
}

// checkClaims fails if a hot-plugged claim does not exist, or is still being filled. A claim need not be bound, because it may wait for its first pod.
func (p *reconciliation) checkClaims(volumes hotplug.VolumeClaims) error {
	if p.Storage.Err != nil {
		return fmt.Errorf("watching storage: %w", p.Storage.Err)
	}
	for _, name := range slices.Sorted(maps.Keys(volumes)) {
		if p.claim(volumes[name]) == nil {
			return fmt.Errorf("the claim %s of the hot-plugged volume %s does not exist", p.vmi.Sibling(volumes[name]), name)
		}
		if p.Storage.AwaitsImport(p.vmi.Sibling(volumes[name])) {
			return fmt.Errorf("the DataVolume %s of the hot-plugged volume %s is not ready", p.vmi.Sibling(volumes[name]), name)
		}
	}
	return nil
}
