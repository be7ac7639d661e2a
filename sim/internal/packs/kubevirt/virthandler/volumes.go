package virthandler

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	kubevirtv1 "kubevirt.io/api/core/v1"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/packs/internal/hotplug"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
)

const conditionMigratable = "LiveMigratable"

// syncVolumes takes the next step for each hot-plugged volume (kubevirt.md#hot-plugged-volumes). The plan is empty if no
// step is due.
func (v *Handler) syncVolumes(vmi *facts.VMI) fakekit.Plan {
	isOnNode := vmi.Phase == facts.PhaseScheduled || vmi.Phase == facts.PhaseRunning
	isMoving := vmi.State != nil && !vmi.State.Completed
	if !isOnNode || isMoving {
		return fakekit.Plan{}
	}
	d := v.domainOf(vmi)
	d.hadVolumes = d.hadVolumes || hotplug.IsUsedBy(vmi)
	if !d.hadVolumes {
		return fakekit.Plan{}
	}
	content := fakekit.Edit(vmi.Content())
	hotplug.SetStatuses(content, vmi, nextStatuses(vmi))
	v.syncMigratable(content, vmi)
	reportSELinuxContext(content)
	if fakekit.Equal(content, vmi.Content()) {
		return fakekit.Plan{}
	}
	addProbeTimes(content)
	return fakekit.Plan{Writes: []fakekit.Write{v.Update(vmi.Ref, content, "")}}
}

func nextStatuses(vmi *facts.VMI) []kubevirtv1.VolumeStatus {
	statuses := hotplug.Statuses(vmi)
	for i := range statuses {
		status := &statuses[i]
		isAttached := status.Phase == kubevirtv1.HotplugVolumeAttachedToNode
		switch {
		case status.HotplugVolume == nil:
		case !hasVolume(vmi, status.Name):
			if isAttached || hotplug.IsMounted(*status) {
				status.Target = ""
				hotplug.Enter(status, kubevirtv1.HotplugVolumeUnMounted, "VolumeUnMountedFromPod")
			}
		case isAttached && status.HotplugVolume.AttachPodUID != "":
			hotplug.Enter(status, kubevirtv1.HotplugVolumeMounted, "VolumeMountedToPod")
		case status.Phase == kubevirtv1.HotplugVolumeMounted && vmi.Phase == facts.PhaseRunning:
			status.Target = freeDevice(statuses)
			hotplug.Enter(status, kubevirtv1.VolumeReady, "VolumeReady")
		}
	}
	return statuses
}

func hasVolume(vmi *facts.VMI, name string) bool {
	return slices.ContainsFunc(fakekit.Items(vmi.Content(), "spec", "volumes"), func(volume map[string]any) bool { return volume["name"] == name })
}

// freeDevice returns the first of sda, ..., sdz, sdaa and so on that no volume has.
func freeDevice(statuses []kubevirtv1.VolumeStatus) string {
	const letters = 26
	for index := 0; ; index++ {
		suffix := ""
		for rest := index; rest >= 0; rest = rest/letters - 1 {
			suffix = string(rune('a'+rest%letters)) + suffix
		}
		device := "sd" + suffix
		if !slices.ContainsFunc(statuses, func(status kubevirtv1.VolumeStatus) bool { return status.Target == device }) {
			return device
		}
	}
}

// allVolumes reports whether each volume with a claim in a VMI's spec has a status that satisfies a predicate.
func allVolumes(vmi *facts.VMI, satisfies func(facts.ClaimVolume, kubevirtv1.VolumeStatus) bool) bool {
	statuses := hotplug.Statuses(vmi)
	for _, volume := range vmi.ClaimVolumes() {
		var status kubevirtv1.VolumeStatus
		if i := slices.IndexFunc(statuses, func(s kubevirtv1.VolumeStatus) bool { return s.Name == volume.Name }); i >= 0 {
			status = statuses[i]
		}
		if !satisfies(volume, status) {
			return false
		}
	}
	return true
}

// isAccessible reports whether the launcher has access to a volume.
func isAccessible(volume facts.ClaimVolume, status kubevirtv1.VolumeStatus) bool {
	return !volume.IsHotplugged || hotplug.IsMounted(status)
}

// syncMigratable forbids migrations while a claim cannot be attached to two nodes at once.
func (v *Handler) syncMigratable(content map[string]any, vmi *facts.VMI) {
	const reason = kubevirtv1.VirtualMachineInstanceReasonDisksNotMigratable
	switch {
	case !allVolumes(vmi, isShared):
		fakekit.SetCondition(content, v.Gate.Wall(), conditionMigratable, "False", reason, "the claim of a volume is missing or is not ReadWriteMany")
	case fakekit.String(fakekit.Condition(content, conditionMigratable), "reason") == reason:
		fakekit.SetCondition(content, v.Gate.Wall(), conditionMigratable, "True", "", "")
	}
}

func isShared(_ facts.ClaimVolume, status kubevirtv1.VolumeStatus) bool {
	claim := status.PersistentVolumeClaimInfo
	return claim != nil && slices.Contains(claim.AccessModes, corev1.ReadWriteMany)
}
