package machine

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/packs/internal/hotplug"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
)

// The two lists of a VMI's spec in which a volume has an item.
var (
	volumesPath = []string{"volumes"}
	disksPath   = []string{"domain", "devices", "disks"}
)

var errNotRunning = errors.New("the VMI is not running")

// handleVolumeRequests applies status.volumeRequests to the VMI and then to the template, and continues with next
// (kubevirt.md#hot-plugged-volumes).
func (p *reconciliation) handleVolumeRequests(next func() fakekit.Plan) fakekit.Plan {
	requests := fakekit.Items(p.content, "status", "volumeRequests")
	if len(requests) == 0 {
		return next()
	}
	fail := func(err error) fakekit.Plan {
		return p.updateStatus(&syncError{volumeHotplugError, fmt.Errorf("handling volume requests: %w", err)})
	}
	writes, err := p.plugIntoInstance(requests)
	if err != nil {
		return fail(err)
	}
	edited := fakekit.Edit(p.content)
	fakekit.Set(edited, withRequests(fakekit.Map(p.content, "spec", "template", "spec"), requests...), "spec", "template", "spec")
	writes = append(writes, p.Update(p.vm.Ref, edited, ""))
	return fakekit.Plan{Writes: writes, Next: func(updated *apiserver.Object, failed error) fakekit.Plan {
		if failed != nil {
			return fail(failed)
		}
		status := p.content["status"] // this reconcile may have set a condition, which the update has not stored
		p.content = fakekit.Edit(updated.Content())
		p.content["status"] = status
		return next()
	}}
}

// plugIntoInstance returns the patch that applies the requests to the VMI, if one is needed. In a real cluster, virt-api
// sends that patch on behalf of virt-controller.
func (p *reconciliation) plugIntoInstance(requests []map[string]any) ([]fakekit.Write, error) {
	if p.vmi == nil || p.vmi.Deleting {
		return nil, nil
	}
	before := fakekit.Map(p.vmi.Content(), "spec")
	after := withRequests(before, requests...)
	if fakekit.Equal(before, after) {
		return nil, nil
	}
	if p.vmi.Phase != facts.PhaseRunning {
		return nil, errNotRunning
	}
	return []fakekit.Write{p.PatchJSON(p.vmi.Ref, fakekit.Replace("/spec", before, after), "")}, nil
}

// trimVolumeRequests removes the requests that the template already fulfils.
func (p *reconciliation) trimVolumeRequests() {
	spec := fakekit.Map(p.content, "spec", "template", "spec")
	var open []any
	for _, request := range fakekit.Items(p.content, "status", "volumeRequests") {
		if !fakekit.Equal(spec, withRequests(spec, request)) {
			open = append(open, request)
		}
	}
	fakekit.SetList(p.content, open, "status", "volumeRequests")
}

// withRequests returns a copy of a VMI's spec in which the requested volumes are added or removed.
func withRequests(spec map[string]any, requests ...map[string]any) map[string]any {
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

// withoutHotplugged returns a copy of a VMI's spec without the hot-plugged volumes and their disks.
func withoutHotplugged(spec map[string]any) map[string]any {
	edited := fakekit.Edit(spec)
	for name := range hotplug.InSpec(spec) {
		removeVolume(edited, name)
	}
	return edited
}
