package instance

import (
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/packs/internal/hotplug"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
)

// watchClaims starts the informer of claims for the first VMI that needs it. Other runs are spared the informer's steps.
func (c *Controller) watchClaims(vmi *facts.VMI) {
	if c.claims != nil || vmi == nil || !hotplug.IsUsedBy(vmi) {
		return
	}
	c.claims, c.claimsErr = fakekit.Watch(c.Fake, fakekit.KindClaim, apiserver.WatchOptions{}, apiserver.As[corev1.PersistentVolumeClaim], c.claimChanged)
}

func (c *Controller) claimChanged(ev fakekit.Event[corev1.PersistentVolumeClaim]) {
	if ev.New == nil || ev.New.DeletionTimestamp != nil {
		return
	}
	for _, vmi := range c.VMIs.List() {
		for _, claim := range hotplug.Wanted(vmi) {
			if vmi.Sibling(claim) == ev.Key {
				c.queue.Add(vmi.Key())
			}
		}
	}
}

// claim returns a cached claim in the VMI's namespace, or nil.
func (p *reconciliation) claim(name string) *corev1.PersistentVolumeClaim {
	if p.claims == nil {
		return nil
	}
	return p.claims.Get(p.vmi.Sibling(name))
}

// checkClaims fails if a claim does not exist. A claim need not be bound, because it may wait for its first pod.
func (p *reconciliation) checkClaims(volumes hotplug.VolumeClaims) error {
	if p.claimsErr != nil {
		return fmt.Errorf("watching claims: %w", p.claimsErr)
	}
	for _, name := range slices.Sorted(maps.Keys(volumes)) {
		if p.claim(volumes[name]) == nil {
			return fmt.Errorf("the claim %s of the hot-plugged volume %s does not exist", p.vmi.Sibling(volumes[name]), name)
		}
	}
	return nil
}
