package volumes

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// resizeConditions maps each phase of a volume expansion to the PVC condition that reports it.
var resizeConditions = map[corev1.ClaimResourceStatus]corev1.PersistentVolumeClaimConditionType{
	corev1.PersistentVolumeClaimControllerResizeInProgress: corev1.PersistentVolumeClaimResizing,
	corev1.PersistentVolumeClaimNodeResizePending:          corev1.PersistentVolumeClaimFileSystemResizePending,
}

// expand returns the next writes for a claim that requests more than its capacity. The volume is
// expanded first, and then its file system, which requires a pod that has it mounted.
func (d *driver) expand(claim *corev1.PersistentVolumeClaim) []fakekit.Write {
	wanted, promised := claim.Spec.Resources.Requests.Storage(), claim.Status.AllocatedResources.Storage()
	if claim.Status.Phase != corev1.ClaimBound || wanted.Cmp(*claim.Status.Capacity.Storage()) <= 0 {
		return nil
	}
	if v := d.volumes.Get(claim.Spec.VolumeName); v != nil && v.Spec.CSI == nil {
		return nil // not a CSI volume
	}
	if promised.Cmp(*wanted) > 0 {
		wanted = promised // volumes never shrink
	}
	size := map[string]any{"storage": wanted.String()}
	switch stage := claim.Status.AllocatedResourceStatuses[corev1.ResourceStorage]; {
	case stage == "" || !wanted.Equal(*promised):
		return []fakekit.Write{d.setResizeStatus(claim, corev1.PersistentVolumeClaimControllerResizeInProgress, size)}
	case stage == corev1.PersistentVolumeClaimControllerResizeInProgress:
		volume := engine.Ref{Kind: fakekit.KindVolume, Name: claim.Spec.VolumeName}
		return []fakekit.Write{
			d.PatchMerge(volume, map[string]any{"spec": map[string]any{"capacity": size}}, ""),
			d.setResizeStatus(claim, corev1.PersistentVolumeClaimNodeResizePending, size),
		}
	case d.users.any(refOf(claim), func(p *fakekit.Pod) bool { return p.NodeName != "" && !p.Final() }):
		return []fakekit.Write{d.setResizeStatus(claim, "", size)}
	}
	return nil
}

// setResizeStatus writes the phase that the volume expansion has reached; "" means that it is
// complete.
func (d *driver) setResizeStatus(claim *corev1.PersistentVolumeClaim, to corev1.ClaimResourceStatus, size map[string]any) fakekit.Write {
	return d.PatchLive(refOf(claim), string(claim.UID), fakekit.Status, func(content map[string]any) bool {
		for _, condition := range resizeConditions {
			fakekit.RemoveCondition(content, string(condition))
		}
		if to == "" {
			fakekit.Set(content, size, "status", "capacity")
			fakekit.Remove(content, "status", "allocatedResourceStatuses")
			return true
		}
		fakekit.Set(content, size, "status", "allocatedResources")
		fakekit.Set(content, string(to), "status", "allocatedResourceStatuses", "storage")
		return fakekit.SetCondition(content, d.Gate.Wall(), string(resizeConditions[to]), "True", "", "")
	})
}

func refOf(claim *corev1.PersistentVolumeClaim) engine.Ref {
	return engine.Ref{Kind: fakekit.KindClaim, Namespace: claim.Namespace, Name: claim.Name}
}
