// Package hotplug holds what the fakes of KubeVirt share about hot-plugged volumes: their place in the spec and status of
// a VMI, and the pods that attach them to a node (kubevirt.md#hot-plugged-volumes).
package hotplug

import (
	"slices"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/runtime"
	kubevirtv1 "kubevirt.io/api/core/v1"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
)

// VolumeClaims maps the names of volumes to the names of their claims.
type VolumeClaims map[string]string

// Has reports whether there is a volume of the name.
func (v VolumeClaims) Has(volume string) bool { return v[volume] != "" }

// InSpec returns the hot-plugged volumes in the spec of a VMI, or in that of a VM's template.
func InSpec(spec map[string]any) VolumeClaims {
	volumes := VolumeClaims{}
	for _, volume := range facts.ClaimVolumes(spec) {
		if volume.IsHotplugged {
			volumes[volume.Name] = volume.Claim
		}
	}
	return volumes
}

// Wanted returns the hot-plugged volumes that a VMI asks for.
func Wanted(vmi *facts.VMI) VolumeClaims { return InSpec(fakekit.Map(vmi.Content(), "spec")) }

// IsUsedBy reports whether a VMI has a hot-plugged volume. A removed volume counts until it has left the status.
func IsUsedBy(vmi *facts.VMI) bool {
	isHotplugged := func(status map[string]any) bool { return status["hotplugVolume"] != nil }
	return len(Wanted(vmi)) > 0 || slices.ContainsFunc(fakekit.Items(vmi.Content(), "status", "volumeStatus"), isHotplugged)
}

// IsMounted reports whether the launcher has access to a volume.
func IsMounted(status kubevirtv1.VolumeStatus) bool {
	return status.Phase == kubevirtv1.HotplugVolumeMounted || status.Phase == kubevirtv1.VolumeReady
}

// Enter sets the phase of a volume.
func Enter(status *kubevirtv1.VolumeStatus, phase kubevirtv1.VolumePhase, reason string) {
	status.Phase = phase
	status.Reason = reason
}

// Statuses returns a copy of a VMI's status.volumeStatus.
func Statuses(vmi *facts.VMI) []kubevirtv1.VolumeStatus {
	items := fakekit.Items(vmi.Content(), "status", "volumeStatus")
	statuses := make([]kubevirtv1.VolumeStatus, len(items))
	for i, item := range items {
		_ = runtime.DefaultUnstructuredConverter.FromUnstructured(item, &statuses[i]) // the API server has validated the item
	}
	return statuses
}

// SetStatuses stores the statuses in content, which is an edited copy of the VMI, if they have changed.
func SetStatuses(content map[string]any, vmi *facts.VMI, statuses []kubevirtv1.VolumeStatus) {
	if equality.Semantic.DeepEqual(statuses, Statuses(vmi)) {
		return
	}
	list := make([]any, len(statuses))
	for i := range statuses {
		list[i], _ = runtime.DefaultUnstructuredConverter.ToUnstructured(&statuses[i]) // an API type can always be converted
	}
	fakekit.Set(content, list, "status", "volumeStatus")
}
