package facts

import (
	"cmp"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
)

// A ClaimVolume is a volume of a guest that a PersistentVolumeClaim backs.
type ClaimVolume struct {
	Name, Claim string
	// IsDataVolume is set if the volume names a DataVolume, whose claim has the same name.
	IsDataVolume bool
	IsHotplugged bool
	IsReadOnly   bool
}

// ClaimVolumes returns the volumes with a claim in the spec of a VMI, or in that of a VM's template.
func ClaimVolumes(spec map[string]any) (all []ClaimVolume) {
	for _, volume := range fakekit.Items(spec, "volumes") {
		claim, dataVolume := fakekit.Map(volume, "persistentVolumeClaim"), fakekit.Map(volume, "dataVolume")
		if claim == nil && dataVolume == nil {
			continue
		}
		all = append(all, ClaimVolume{
			Name:         fakekit.String(volume, "name"),
			Claim:        cmp.Or(fakekit.String(claim, "claimName"), fakekit.String(dataVolume, "name")),
			IsDataVolume: dataVolume != nil,
			IsHotplugged: fakekit.Bool(claim, "hotpluggable") || fakekit.Bool(dataVolume, "hotpluggable"),
			IsReadOnly:   fakekit.Bool(claim, "readOnly"),
		})
	}
	return all
}

// ClaimVolumes returns the VMI's volumes with a claim.
func (v *VMI) ClaimVolumes() []ClaimVolume { return ClaimVolumes(fakekit.Map(v.Content(), "spec")) }

// LauncherVolumes returns the VMI's volumes whose claims the launcher itself mounts.
func (v *VMI) LauncherVolumes() []ClaimVolume {
	return slices.DeleteFunc(v.ClaimVolumes(), func(volume ClaimVolume) bool { return volume.IsHotplugged })
}

// ClaimVolumes returns the volumes with a claim in the VM's template.
func (v *VM) ClaimVolumes() []ClaimVolume {
	return ClaimVolumes(fakekit.Map(v.Content(), "spec", "template", "spec"))
}
