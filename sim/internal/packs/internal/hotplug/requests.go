package hotplug

import (
	"maps"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
)

// The two lists of a VMI's spec in which a volume has an item.
var (
	volumesPath = []string{"volumes"}
	disksPath   = []string{"domain", "devices", "disks"}
)

// WithRequests returns a copy of a VMI's spec in which the requested volumes are added or removed.
func WithRequests(spec map[string]any, requests ...map[string]any) map[string]any {
	edited := map[string]any{}
	maps.Copy(edited, spec)
	for _, request := range requests {
		if options := fakekit.Map(request, "addVolumeOptions"); options != nil {
			addVolume(edited, options)
		} else {
			removeVolume(edited, fakekit.String(request, "removeVolumeOptions", "name"))
		}
	}
	return edited
}

func addVolume(spec, options map[string]any) {
	name := fakekit.String(options, "name")
	if slices.ContainsFunc(jsonobj.List(spec, volumesPath...), hasName(name)) {
		return
	}
	volume := map[string]any{"name": name}
	for kind, source := range fakekit.Map(options, "volumeSource") {
		volume[kind] = source
		fakekit.Set(volume, true, kind, "hotpluggable")
	}
	appendItem(spec, volume, volumesPath)
	if disk := maps.Clone(fakekit.Map(options, "disk")); disk != nil {
		disk["name"] = name
		appendItem(spec, disk, disksPath)
	}
}

func appendItem(spec, item map[string]any, path []string) {
	fakekit.Set(spec, append(slices.Clone(jsonobj.List(spec, path...)), item), path...)
}

func removeVolume(spec map[string]any, name string) {
	for _, path := range [][]string{volumesPath, disksPath} {
		fakekit.SetList(spec, slices.DeleteFunc(slices.Clone(jsonobj.List(spec, path...)), hasName(name)), path...)
	}
}

func hasName(name string) func(item any) bool {
	return func(item any) bool {
		fields, _ := item.(map[string]any)
		return fields["name"] == name
	}
}

// WithoutVolumes returns a copy of a VMI's spec without the hot-plugged volumes and their disks.
func WithoutVolumes(spec map[string]any) map[string]any {
	edited := fakekit.Edit(spec)
	for name := range InSpec(spec) {
		removeVolume(edited, name)
	}
	return edited
}
