package instance

import (
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"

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

// checkClaims fails if a hot-plugged claim does not exist. A claim need not be bound, because it may wait for its first pod.
func (p *reconciliation) checkClaims(volumes hotplug.VolumeClaims) error {
	if p.Storage.Err != nil {
		return fmt.Errorf("watching storage: %w", p.Storage.Err)
	}
	for _, name := range slices.Sorted(maps.Keys(volumes)) {
		if p.claim(volumes[name]) == nil {
			return fmt.Errorf("the claim %s of the hot-plugged volume %s does not exist", p.vmi.Sibling(volumes[name]), name)
		}
	}
	return nil
}
