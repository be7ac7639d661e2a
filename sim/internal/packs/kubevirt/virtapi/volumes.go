package virtapi

import (
	"fmt"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	kubevirtv1 "kubevirt.io/api/core/v1"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/packs/internal/hotplug"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
)

// A hotplugMode says how the cluster's feature gates let volumes be plugged.
type hotplugMode int

const (
	byRequest  hotplugMode = iota // HotplugVolumes: the VM controller applies status.volumeRequests
	byTemplate                    // DeclarativeHotplugVolumes: the VM controller follows the template
	disabled
)

// hotplugMode reads the gates of the KubeVirt object. A cluster without one runs the fake virt-controller, which has HotplugVolumes.
func (r *request) hotplugMode() hotplugMode {
	configurations := r.cluster.Objects("KubeVirt")
	if len(configurations) == 0 {
		return byRequest
	}
	lists := func(field, gate string) bool {
		return slices.Contains(jsonobj.List(configurations[0], "spec", "configuration", "developerConfiguration", field), any(gate))
	}
	const declarative = "DeclarativeHotplugVolumes"
	switch {
	case lists("featureGates", "HotplugVolumes"):
		return byRequest
	case lists("disabledFeatureGates", declarative) && !lists("featureGates", declarative):
		return disabled
	}
	return byTemplate
}

// A volumeChange adds or removes one volume.
type volumeChange struct {
	name  string
	claim string // the claim of an added volume
	// request is the change as an item of status.volumeRequests.
	request map[string]any
}

func (c *volumeChange) adds() bool { return c.request["addVolumeOptions"] != nil }

func (r *request) addVolume(o *kubevirtv1.AddVolumeOptions) error {
	switch {
	case o.Name == "":
		return apierrors.NewBadRequest("AddVolumeOptions requires name to be set")
	case o.Disk == nil:
		return apierrors.NewBadRequest("AddVolumeOptions requires disk to not be nil")
	case o.VolumeSource == nil:
		return apierrors.NewBadRequest("AddVolumeOptions requires VolumeSource to not be nil")
	}
	o.Disk.Name = o.Name
	change := &volumeChange{name: o.Name}
	switch source := o.VolumeSource; {
	case source.DataVolume != nil:
		source.DataVolume.Hotpluggable = true
		change.claim = source.DataVolume.Name
	case source.PersistentVolumeClaim != nil:
		source.PersistentVolumeClaim.Hotpluggable = true
		change.claim = source.PersistentVolumeClaim.ClaimName
	}
	var err error
	if change.request, err = runtime.DefaultUnstructuredConverter.ToUnstructured(&kubevirtv1.VirtualMachineVolumeRequest{AddVolumeOptions: o}); err != nil {
		return err
	}
	return r.changeVolume(change)
}

func (r *request) removeVolume(o *kubevirtv1.RemoveVolumeOptions) error {
	if o.Name == "" {
		return apierrors.NewBadRequest("RemoveVolumeOptions requires name to be set")
	}
	return r.changeVolume(&volumeChange{name: o.Name, request: map[string]any{"removeVolumeOptions": map[string]any{"name": o.Name}}})
}

func (r *request) changeVolume(c *volumeChange) error {
	mode := r.hotplugMode()
	if mode == disabled {
		return apierrors.NewBadRequest("Enable DeclarativeHotplugVolumes or HotplugVolumes feature gate to use this API.")
	}
	target, err := r.target()
	if err != nil {
		return err
	}
	if r.ref.Kind == facts.KindVMI {
		return r.changeInstance(target, c, mode)
	}
	spec := jsonobj.Map(target, "spec", "template", "spec")
	if err := r.checkChange(spec, c); err != nil {
		return err
	}
	if mode == byRequest {
		return r.requestVolume(target, c)
	}
	return r.patch(facts.KindVM, "spec", map[string]any{"template": map[string]any{"spec": volumesAfter(spec, c)}})
}

func (r *request) changeInstance(vmi map[string]any, c *volumeChange, mode hotplugMode) error {
	switch {
	case mode == byTemplate && jsonobj.OwnerOf(vmi).Kind == facts.KindVM:
		return apierrors.NewBadRequest(fmt.Sprintf("VMI %s is owned by a VM", r.ref.Key()))
	case jsonobj.String(vmi, "status", "phase") != facts.PhaseRunning:
		return r.conflict("VMI is not running")
	}
	spec := jsonobj.Map(vmi, "spec")
	if err := r.checkChange(spec, c); err != nil {
		return err
	}
	return r.patch(facts.KindVMI, "spec", volumesAfter(spec, c))
}

// volumesAfter returns the merge patch that applies a change to the spec of a VMI.
func volumesAfter(spec map[string]any, c *volumeChange) map[string]any {
	after := hotplug.WithRequests(spec, c.request)
	devices := map[string]any{"disks": jsonobj.Field(after, "domain", "devices", "disks")}
	return map[string]any{"volumes": after["volumes"], "domain": map[string]any{"devices": devices}}
}

// checkChange fails if the spec of a VMI already has the added volume, or has no hot-plugged volume to remove.
func (r *request) checkChange(spec map[string]any, c *volumeChange) error {
	withClaim := map[string]facts.ClaimVolume{}
	for _, volume := range facts.ClaimVolumes(spec) {
		withClaim[volume.Name] = volume
	}
	for _, volume := range jsonobj.Items(spec, "volumes") {
		name := jsonobj.String(volume, "name")
		claim := withClaim[name].Claim
		switch {
		case c.adds() && name == c.name:
			return r.conflict("Unable to add volume [%s] because volume with that name already exists", name)
		case c.adds() && claim != "" && claim == c.claim:
			return r.conflict("Unable to add volume source [%s] because it already exists", claim)
		case c.adds() || !slices.Contains([]string{name, claim}, c.name):
		case !withClaim[name].IsHotplugged:
			return r.conflict("Unable to remove volume [%s] because it is not hotpluggable", name)
		default:
			return nil
		}
	}
	if !c.adds() {
		return r.conflict("Unable to remove volume [%s] because it does not exist", c.name)
	}
	return nil
}

// requestVolume appends a change to the VM's status.volumeRequests. A removal replaces the pending addition of its volume.
func (r *request) requestVolume(vm map[string]any, c *volumeChange) error {
	var requests []any
	for _, pending := range jsonobj.Items(vm, "status", "volumeRequests") {
		isAdded := jsonobj.String(pending, "addVolumeOptions", "name") == c.name
		isRemoved := jsonobj.String(pending, "removeVolumeOptions", "name") == c.name
		switch {
		case isAdded && c.adds():
			return r.conflict("add volume request for volume [%s] already exists", c.name)
		case isRemoved && c.adds():
			return r.conflict("unable to add volume since a remove volume request for volume [%s] already exists and is still being processed", c.name)
		case isRemoved:
			return r.conflict("a remove volume request for volume [%s] already exists and is still being processed", c.name)
		case !isAdded:
			requests = append(requests, pending)
		}
	}
	return r.patch(facts.KindVM, "status", map[string]any{"volumeRequests": append(requests, c.request)})
}
