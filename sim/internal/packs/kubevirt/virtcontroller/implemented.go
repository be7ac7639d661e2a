package virtcontroller

import (
	"maps"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/implemented"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/implemented/placement"
	"github.com/vmreplay/vmreplay/sim/internal/packs/internal/guestfields"
	"github.com/vmreplay/vmreplay/sim/internal/packs/internal/hotplug"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
)

var _ = implemented.ByFake(Fake.Name,
	implemented.Subtree{Kind: facts.KindVM, At: "spec", Fields: implemented.FieldSet{
		Honoured: []string{"dataVolumeTemplates", "running", "template"},
		Values: map[string][]string{"runStrategy": {
			facts.RunAlways, facts.RunHalted, facts.RunManual, facts.RunOnce, facts.RunRerunOnFailure, facts.RunWaitAsReceiver,
		}},
	}},
	implemented.Subtree{Kind: facts.KindVM, At: "spec.template.spec", Fields: instanceFields, AtCreation: []string{"networks"}, GapsOfChange: declarativeHotplug},
	implemented.Subtree{Kind: facts.KindVM, At: "status", Fields: machineStatusFields},
	implemented.Subtree{Kind: facts.KindVMI, At: "spec", Fields: instanceFields, AtCreation: []string{"networks"}},
	implemented.Subtree{Kind: facts.KindMigration, At: "spec", Fields: implemented.FieldSet{Honoured: []string{"addedNodeSelector", "vmiName"}}},
)

// declarativeHotplug reports an edit of the hot-plugged volumes in the template of a VM that has a VMI. The fake leaves
// that VMI alone, but KubeVirt with the feature gate DeclarativeHotplugVolumes does not.
func declarativeHotplug(before, after map[string]any) []implemented.FieldGap {
	volumesOf := func(vm map[string]any) hotplug.VolumeClaims {
		return hotplug.InSpec(fakekit.Map(vm, "spec", "template", "spec"))
	}
	if !fakekit.Bool(before, "status", "created") || maps.Equal(volumesOf(before), volumesOf(after)) {
		return nil
	}
	const path = "spec.template.spec.volumes"
	return []implemented.FieldGap{{Path: path, Field: path, What: "hot-plugging without status.volumeRequests, by a change of " + path}}
}

// machineStatusFields has an entry, unlike the status of other kinds, because the subresources of a VM store their requests there.
var machineStatusFields = implemented.FieldSet{
	Honoured: []string{
		"conditions", "created", "desiredGeneration", "observedGeneration", "printableStatus", "ready", "runStrategy", "startFailure",
	},
	Data: []string{"volumeSnapshotStatuses"},
	Nested: map[string]implemented.FieldSet{
		"stateChangeRequests": {Honoured: []string{"action", "uid"}},
		"volumeRequests":      volumeRequestFields,
	},
}

var volumeRequestFields = implemented.FieldSet{Nested: map[string]implemented.FieldSet{
	"addVolumeOptions": {
		Honoured: []string{"disk", "name"},
		Nested:   map[string]implemented.FieldSet{"volumeSource": {Honoured: []string{"dataVolume", "persistentVolumeClaim"}}},
	},
	"removeVolumeOptions": {Honoured: []string{"name"}},
}}

var instanceFields = implemented.FieldSet{
	Honoured:   []string{"evictionStrategy", "networks", "nodeSelector", "schedulerName", "terminationGracePeriodSeconds", "tolerations"},
	Data:       []string{"accessCredentials", "architecture", "dnsConfig", "dnsPolicy", "hostname", "startStrategy", "subdomain"},
	DataUnless: map[string]string{"priorityClassName": placement.MayPreempt},
	Nested: map[string]implemented.FieldSet{
		"affinity":                  placement.Affinity,
		"domain":                    domainFields,
		"topologySpreadConstraints": placement.Spread,
		"volumes":                   guestfields.Volumes,
	},
}

var domainFields = implemented.FieldSet{
	Data: []string{"chassis", "clock", "features", "ioThreads", "ioThreadsPolicy", "machine", "rebootPolicy"},
	Nested: map[string]implemented.FieldSet{
		"cpu":     {Honoured: []string{"cores", "features", "maxSockets", "model", "sockets", "threads"}},
		"devices": guestfields.Devices,
		"firmware": {
			Data: []string{"acpi", "kernelBoot", "serial", "uuid"},
			Nested: map[string]implemented.FieldSet{"bootloader": {
				Data:   []string{"bios"},
				Nested: map[string]implemented.FieldSet{"efi": {Data: []string{"secureBoot"}}},
			}},
		},
		"memory":    {Honoured: []string{"guest", "maxGuest"}},
		"resources": {Honoured: []string{"limits", "requests"}},
	},
}
