package migration

import (
	"context"
	"slices"

	kubevirtv1 "kubevirt.io/api/core/v1"
)

// settlePending sets up the ports of a VM with a hot-plugged volume in variant Wake. The migration cannot leave Pending
// before its target pod has a network (kubevirt.md#migration-with-hot-plugged-volumes).
func (c *Controller) settlePending(ctx context.Context, m *kubevirtv1.VirtualMachineInstanceMigration, vmi *kubevirtv1.VirtualMachineInstance) error {
	// A migration may wait long for its turn, so an unknown target is no error. The pod's event enqueues the migration.
	if missing := c.plannedRoute(m, vmi).noTarget; missing != "" {
		c.drop(m, missing)
		return nil
	}
	return c.settleUnfinished(ctx, m, vmi)
}

// hasHotpluggedVolume reports whether a migration of the VMI, which may be nil, needs an attachment pod. A removed volume
// counts until it has left the status.
func hasHotpluggedVolume(vmi *kubevirtv1.VirtualMachineInstance) bool {
	if vmi == nil {
		return false
	}
	inSpec := slices.ContainsFunc(vmi.Spec.Volumes, func(v kubevirtv1.Volume) bool {
		isClaim := v.PersistentVolumeClaim != nil && v.PersistentVolumeClaim.Hotpluggable
		isDataVolume := v.DataVolume != nil && v.DataVolume.Hotpluggable
		return isClaim || isDataVolume
	})
	inStatus := slices.ContainsFunc(vmi.Status.VolumeStatus, func(s kubevirtv1.VolumeStatus) bool { return s.HotplugVolume != nil })
	return inSpec || inStatus
}
