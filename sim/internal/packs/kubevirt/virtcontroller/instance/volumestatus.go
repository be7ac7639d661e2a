package instance

import (
	"cmp"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	kubevirtv1 "kubevirt.io/api/core/v1"

	"github.com/vmreplay/vmreplay/sim/internal/packs/internal/hotplug"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
)

// Reasons in the status of a volume.
const (
	claimNotFound     = "FailedPvcNotFound"
	claimNotReady     = "PVCNotReady"
	attachmentCreated = "SuccessfulCreate"
)

// syncVolumeStatus makes virt-controller's changes to the statuses of the volumes with a claim (kubevirt.md#hot-plugged-volumes).
func (p *reconciliation) syncVolumeStatus(content map[string]any) {
	if !hasClaims(p.vmi) {
		return
	}
	volumes := p.vmi.ClaimVolumes()
	previous := map[string]kubevirtv1.VolumeStatus{}
	var statuses []kubevirtv1.VolumeStatus
	for _, status := range hotplug.Statuses(p.vmi) {
		switch {
		case slices.ContainsFunc(volumes, func(v facts.ClaimVolume) bool { return v.Name == status.Name }):
			previous[status.Name] = status
		case status.HotplugVolume == nil:
			statuses = append(statuses, status)
		default:
			if next, isAttached := p.statusOfRemoved(status); isAttached {
				statuses = append(statuses, next)
			}
		}
	}
	for _, volume := range volumes {
		status, claim := previous[volume.Name], p.claim(volume.Claim)
		status.Name = volume.Name
		describeClaim(&status, claim)
		if volume.IsHotplugged {
			status = p.statusOfWanted(status, claim)
		}
		statuses = append(statuses, status)
	}
	slices.SortFunc(statuses, func(a, b kubevirtv1.VolumeStatus) int { return cmp.Compare(a.Name, b.Name) })
	hotplug.SetStatuses(content, p.vmi, statuses)
}

// describeClaim tells virt-handler about a claim, which may be nil.
func describeClaim(status *kubevirtv1.VolumeStatus, claim *corev1.PersistentVolumeClaim) {
	if claim != nil {
		status.PersistentVolumeClaimInfo = &kubevirtv1.PersistentVolumeClaimInfo{
			ClaimName:   claim.Name,
			AccessModes: claim.Spec.AccessModes,
			VolumeMode:  claim.Spec.VolumeMode,
			Capacity:    claim.Status.Capacity,
			Requests:    claim.Spec.Resources.Requests,
		}
	}
}

// statusOfWanted returns the next status of a hot-plugged volume in the VMI's spec. The claim is nil if it does not exist.
func (p *reconciliation) statusOfWanted(status kubevirtv1.VolumeStatus, claim *corev1.PersistentVolumeClaim) kubevirtv1.VolumeStatus {
	if status.HotplugVolume == nil {
		status.HotplugVolume = &kubevirtv1.HotplugVolumeStatus{}
	}
	pod, _ := p.attachments()
	if pod == nil {
		if status.Phase != kubevirtv1.VolumeReady {
			status.HotplugVolume.AttachPodUID = ""
			followClaim(&status, claim)
		}
		return status
	}
	status.HotplugVolume = &kubevirtv1.HotplugVolumeStatus{AttachPodName: pod.Ref.Name}
	if hotplug.IsReady(pod) {
		status.HotplugVolume.AttachPodUID = types.UID(pod.UID) // the UID tells virt-handler to mount the volume
	}
	if status.Phase == "" || status.Phase == kubevirtv1.VolumePending || status.Phase == kubevirtv1.VolumeBound {
		hotplug.Enter(&status, kubevirtv1.HotplugVolumeAttachedToNode, attachmentCreated)
	}
	return status
}

// followClaim sets the phase of a volume that has no attachment pod.
func followClaim(status *kubevirtv1.VolumeStatus, claim *corev1.PersistentVolumeClaim) {
	switch {
	case claim == nil:
		hotplug.Enter(status, kubevirtv1.VolumePending, claimNotFound)
	case claim.Status.Phase == corev1.ClaimBound:
		hotplug.Enter(status, kubevirtv1.VolumeBound, claimNotReady)
	default:
		hotplug.Enter(status, kubevirtv1.VolumePending, claimNotReady)
	}
}

// statusOfRemoved returns the next status of a volume that has left the VMI's spec, and whether a pod still holds the volume.
func (p *reconciliation) statusOfRemoved(status kubevirtv1.VolumeStatus) (next kubevirtv1.VolumeStatus, isAttached bool) {
	for _, pod := range hotplug.PodsOf(p.Pods, p.pod) {
		if !hotplug.InPod(pod).Has(status.Name) {
			continue
		}
		status.HotplugVolume = &kubevirtv1.HotplugVolumeStatus{AttachPodName: pod.Ref.Name, AttachPodUID: types.UID(pod.UID)}
		if !hotplug.IsMounted(status) {
			status.Phase = kubevirtv1.HotplugVolumeDetaching
		}
		return status, true
	}
	return status, false
}
