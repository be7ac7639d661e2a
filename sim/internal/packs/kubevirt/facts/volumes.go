package facts

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
)

// A ClaimVolume is a volume of a guest that a PersistentVolumeClaim backs.
type ClaimVolume struct {
	Name, Claim  string
	IsHotplugged bool
	IsReadOnly   bool
}

// ClaimVolumes returns the volumes with a claim in the spec of a VMI, or in that of a VM's template.
func ClaimVolumes(spec map[string]any) (all []ClaimVolume) {
	for _, volume := range fakekit.Items(spec, "volumes") {
		v := ClaimVolume{Name: fakekit.String(volume, "name")}
		if source := fakekit.Map(volume, "persistentVolumeClaim"); source != nil {
			v.Claim = fakekit.String(source, "claimName")
			v.IsHotplugged = fakekit.Bool(source, "hotpluggable")
			v.IsReadOnly = fakekit.Bool(source, "readOnly")
			all = append(all, v)
		}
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
