package machine

import (
	"fmt"
	"maps"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
)

func dataVolumeTemplates(vm *facts.VM) []map[string]any {
	return fakekit.Items(vm.Content(), "spec", "dataVolumeTemplates")
}

// DataVolumeChanged enqueues the VMs that create or use the DataVolume with a key.
func (c *Controller) DataVolumeChanged(key string) {
	for _, vm := range c.VMs.List() {
		creates := slices.ContainsFunc(dataVolumeTemplates(vm), func(t map[string]any) bool { return vm.Sibling(fakekit.String(t, "metadata", "name")) == key })
		uses := slices.ContainsFunc(vm.ClaimVolumes(), func(v facts.ClaimVolume) bool { return v.IsDataVolume && vm.Sibling(v.Claim) == key })
		if creates || uses {
			c.queue.Add(vm.Key())
		}
	}
}

// syncDataVolumes creates the DataVolumes of the VM's templates. Unless the VM is halted, the run strategy waits for their
// imports (kubevirt.md#claims-and-datavolumes).
func (p *reconciliation) syncDataVolumes(strategy string) fakekit.Plan {
	var creations []fakekit.Write
	areReady := true
	for _, template := range dataVolumeTemplates(p.vm) {
		dv := p.Storage.DataVolume(p.vm.Sibling(fakekit.String(template, "metadata", "name")))
		if dv == nil {
			creations = append(creations, p.createDataVolume(template))
		}
		areReady = areReady && dv != nil && dv.AllowsPod()
	}
	return fakekit.Plan{Writes: creations, Next: func(_ *apiserver.Object, failed error) fakekit.Plan {
		switch {
		case failed != nil:
			return p.updateStatus(&syncError{failedCreate, fmt.Errorf("failed to create DataVolume: %w", failed)})
		case !areReady && strategy != facts.RunHalted:
			return p.updateStatus(nil)
		}
		return p.syncRunStrategy(strategy)
	}}
}

func (p *reconciliation) createDataVolume(template map[string]any) fakekit.Write {
	ref := engine.Ref{Kind: facts.KindDataVolume, Namespace: p.vm.Ref.Namespace, Name: fakekit.String(template, "metadata", "name")}
	content := map[string]any{
		"apiVersion": facts.DataVolumeAPIVersion, "kind": facts.KindDataVolume,
		"metadata": maps.Clone(fakekit.Map(template, "metadata")), "spec": template["spec"],
	}
	fakekit.Set(content, ref.Namespace, "metadata", "namespace")
	fakekit.Set(content, p.vm.UID, "metadata", "labels", facts.LabelCreatedBy)
	fakekit.Set(content, "true", "metadata", "annotations", facts.AnnotationAllowAdoption)
	fakekit.Set(content, []any{fakekit.ControllerRef("kubevirt.io/v1", &p.vm.Meta)}, "metadata", "ownerReferences")
	w := p.Create(ref, content)
	w.Ignore = apierrors.IsAlreadyExists // the cache may lack the DataVolume of the previous reconcile
	return w
}

// hasDataVolume reports whether a cached DataVolume of the VM's volumes satisfies a predicate.
func (p *reconciliation) hasDataVolume(satisfies func(*facts.DataVolume) bool) bool {
	return slices.ContainsFunc(p.vm.ClaimVolumes(), func(v facts.ClaimVolume) bool {
		dv := p.Storage.DataVolume(p.vm.Sibling(v.Claim))
		return v.IsDataVolume && dv != nil && satisfies(dv)
	})
}
