package machine

import (
	"fmt"
	"maps"
	"strconv"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
)

// startPrefix returns the name prefix of the ControllerRevisions that store a VM's spec at each
// start. The full name ends with the VM's generation.
func startPrefix(vm *facts.VM) string { return "revision-start-vm-" + vm.UID }

// startRevisions returns the cached ControllerRevisions that store the VM's spec at a start, sorted
// by name.
func (p *reconciliation) startRevisions() []*facts.Revision {
	var all []*facts.Revision
	for _, r := range p.RevisionsOf(p.vm) {
		if strings.HasPrefix(r.Ref.Name, startPrefix(p.vm)) {
			all = append(all, r)
		}
	}
	return all
}

// revise returns the writes that store the VM's spec for a start, and the name of the revision. It
// deletes older revisions and creates one for the current generation unless the cache has it.
func (p *reconciliation) revise() (writes []fakekit.Write, name string) {
	generation := generationOf(p.content)
	name = startPrefix(p.vm) + "-" + strconv.FormatInt(generation, 10)
	if !p.Head {
		writes = p.dropRevisions()
	}
	present := false
	for _, r := range p.startRevisions() {
		switch {
		case r.Number == generation:
			present = true
		case p.Head:
			writes = append(writes, p.dropRevision(r))
		}
	}
	if present {
		return writes, name
	}
	return append(writes, p.Create(engine.Ref{Kind: facts.KindRevision, Namespace: p.vm.Ref.Namespace, Name: name}, map[string]any{
		"apiVersion": "apps/v1", "kind": facts.KindRevision,
		"metadata": map[string]any{
			"name": name, "namespace": p.vm.Ref.Namespace,
			"ownerReferences": []any{fakekit.ControllerRef("kubevirt.io/v1", &p.vm.Meta)},
		},
		"data":     map[string]any{"spec": fakekit.Field(p.content, "spec")},
		"revision": generation,
	})), name
}

func (p *reconciliation) dropRevisions() []fakekit.Write {
	var writes []fakekit.Write
	for _, r := range p.startRevisions() {
		writes = append(writes, p.dropRevision(r))
	}
	return writes
}

func (p *reconciliation) dropRevision(r *facts.Revision) fakekit.Write {
	w := p.Delete(r.Ref, "", nil)
	w.Ignore = nil
	return w
}

// startSpec returns the VM's spec as of its last start, or nil if that is not in the cache.
func (p *reconciliation) startSpec() map[string]any {
	var last *facts.Revision
	for _, r := range p.startRevisions() {
		if last == nil || r.Number > last.Number {
			last = r
		}
	}
	if last == nil {
		return nil
	}
	return last.Spec
}

// bumpGeneration updates the VMI's generation annotation if the VM has a new generation but the
// same template that the VMI started with.
func (p *reconciliation) bumpGeneration() fakekit.Plan {
	generation := strconv.FormatInt(generationOf(p.content), 10)
	if p.vmi == nil || p.vmi.Annotation(facts.AnnotationGeneration) == generation || !p.startedWithTemplate() {
		return p.runStrategy()
	}
	was := fakekit.Map(p.vmi.Content(), "metadata", "annotations")
	annotations := map[string]any{}
	maps.Copy(annotations, was)
	annotations[facts.AnnotationGeneration] = generation
	ops := []fakekit.Op{{Op: "test", Path: "/metadata/annotations", Value: was}, {Op: "replace", Path: "/metadata/annotations", Value: annotations}}
	return fakekit.Then(p.PatchJSON(p.vmi.Ref, ops, ""), func(patched *apiserver.Object, failed error) fakekit.Plan {
		if failed != nil {
			return fakekit.Plan{Err: fmt.Errorf("generation of the instance: %w", failed)}
		}
		p.vmi = facts.ReadVMI(patched)
		return p.runStrategy()
	})
}

// startedWithTemplate reports whether the VMI's revision has the VM's current template.
func (p *reconciliation) startedWithTemplate() bool {
	name := fakekit.String(p.vmi.Content(), "status", "virtualMachineRevisionName")
	r := p.Revisions.Get(p.vmi.Sibling(name))
	return r != nil && fakekit.Equal(fakekit.Map(r.Spec, "template"), fakekit.Map(p.content, "spec", "template"))
}
