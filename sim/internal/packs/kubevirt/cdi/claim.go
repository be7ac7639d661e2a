package cdi

import (
	"errors"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	storage "k8s.io/component-helpers/storage/volume"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
)

// Annotations of CDI.
const (
	annotationPodPhase     = "cdi.kubevirt.io/storage.pod.phase"
	annotationPopulatedFor = "cdi.kubevirt.io/storage.populatedFor"
	annotationBindNow      = "cdi.kubevirt.io/storage.bind.immediate.requested"
)

// defaultClassAnnotations mark the class of a DataVolume that names none. The first takes precedence.
var defaultClassAnnotations = []string{"storageclass.kubevirt.io/is-default-virt-class", "storageclass.kubernetes.io/is-default-class"}

// A claim holds the fields of a PersistentVolumeClaim that CDI reads.
type claim struct {
	fakekit.Meta
	phase, ownerUID string
}

func readClaim(r engine.Revision) *claim {
	return &claim{Meta: fakekit.MetaOf(r), phase: fakekit.String(r.Content(), "status", "phase"), ownerUID: fakekit.OwnerOf(r.Content()).UID}
}

func (c *claim) isBound() bool { return c.phase == string(corev1.ClaimBound) }

func (c *claim) isPopulated() bool {
	return c.Annotation(annotationPodPhase) == facts.PhaseSucceeded || c.Annotation(annotationPopulatedFor) == c.Ref.Name
}

// waitsForPod reports whether a claim gets its volume only when the scheduler has chosen a node for its first pod.
func (c *controller) waitsForPod(target *claim) bool {
	return target.Annotation(storage.AnnSelectedNode) == "" && c.bindsLate(fakekit.Map(target.Content(), "spec"))
}

func (c *controller) bindsLate(spec map[string]any) bool {
	class := c.classes.Get(fakekit.String(spec, "storageClassName"))
	return class != nil && *class.VolumeBindingMode == storagev1.VolumeBindingWaitForFirstConsumer
}

// createClaim creates a claim with the name, the labels and the annotations of the DataVolume.
func (c *controller) createClaim(dv *facts.DataVolume) fakekit.Plan {
	spec, err := c.claimSpec(dv)
	if err != nil {
		return c.report(dv, nil, progress{phase: facts.PhasePending, reason: "ErrClaimNotValid", message: err.Error()})
	}
	labels := map[string]any{"app": "containerized-data-importer"}
	maps.Copy(labels, fakekit.Map(dv.Content(), "metadata", "labels"))
	annotations := map[string]any{"cdi.kubevirt.io/createdForDataVolume": dv.UID}
	maps.Copy(annotations, fakekit.Map(dv.Content(), "metadata", "annotations"))
	if _, bindsNow := annotations[annotationBindNow]; bindsNow && c.bindsLate(spec) {
		annotations[storage.AnnSelectedNode] = c.importerNode()
	}
	ref := engine.Ref{Kind: fakekit.KindClaim, Namespace: dv.Ref.Namespace, Name: dv.Ref.Name}
	create := c.Create(ref, map[string]any{"apiVersion": "v1", "kind": fakekit.KindClaim, "spec": spec, "metadata": map[string]any{
		"namespace": ref.Namespace, "name": ref.Name, "labels": labels, "annotations": annotations, "ownerReferences": ownedBy(dv),
	}})
	create.Ignore = apierrors.IsAlreadyExists
	return fakekit.Plan{Writes: []fakekit.Write{create}}
}

func ownedBy(dv *facts.DataVolume) []any {
	return []any{fakekit.ControllerRef(facts.DataVolumeAPIVersion, &dv.Meta)}
}

// importerNode returns the first node that is not cordoned, or "". In a real cluster, the scheduler chooses it for the import's pod.
func (c *controller) importerNode() string {
	for _, node := range c.API.List(fakekit.KindNode, "") {
		if !fakekit.Bool(node.Content(), "spec", "unschedulable") {
			return node.Ref().Name
		}
	}
	return ""
}

// adoptClaim takes over an existing claim with its data, if the DataVolume or the claim allows that.
func (c *controller) adoptClaim(dv *facts.DataVolume, target *claim) fakekit.Plan {
	isAllowed := dv.Annotation(facts.AnnotationAllowAdoption) == "true" || target.Annotation(annotationPopulatedFor) == dv.Ref.Name
	if !isAllowed || target.ownerUID != "" {
		return c.report(dv, nil, progress{phase: facts.PhasePending, reason: "ErrResourceExists", message: "the claim " + target.Key() + " exists, and does not belong to the DataVolume"})
	}
	content := fakekit.Edit(target.Content())
	fakekit.Set(content, dv.Ref.Name, "metadata", "annotations", annotationPopulatedFor)
	fakekit.Set(content, slices.Concat(jsonobj.List(content, "metadata", "ownerReferences"), ownedBy(dv)), "metadata", "ownerReferences")
	return fakekit.Plan{Writes: []fakekit.Write{c.Update(target.Ref, content, "")}}
}

// claimSpec returns spec.pvc as it is, or spec.storage with the class and the modes that it leaves open.
func (c *controller) claimSpec(dv *facts.DataVolume) (map[string]any, error) {
	if spec := fakekit.Map(dv.Content(), "spec", "pvc"); spec != nil {
		return spec, nil
	}
	spec := maps.Clone(fakekit.Map(dv.Content(), "spec", "storage"))
	if spec == nil {
		return nil, errors.New("expected spec.pvc or spec.storage, found neither")
	}
	class := c.classOf(spec)
	switch {
	case class != nil:
		spec["storageClassName"] = class.Name
		addModes(spec, c.modesOf(class.Name))
	case spec["accessModes"] == nil:
		return nil, errors.New("expected a StorageClass or spec.storage.accessModes, found neither")
	}
	return spec, nil
}

// classOf returns the class that the spec of a claim names, or else the default class. The result may be nil.
func (c *controller) classOf(spec map[string]any) *storagev1.StorageClass {
	if name, isNamed := spec["storageClassName"].(string); isNamed {
		return c.classes.Get(name)
	}
	for _, annotation := range defaultClassAnnotations {
		for _, class := range c.classes.List() {
			if class.Annotations[annotation] == "true" {
				return class
			}
		}
	}
	return nil
}

// modesOf returns the pairs of access modes and volume mode in the StorageProfile of a class, the best one first. Without a
// profile, the class has those of replicated block storage, on which a VM can migrate.
func (c *controller) modesOf(class string) []map[string]any {
	for _, profile := range c.API.List("StorageProfile", "") {
		if profile.Ref().Name == class {
			return slices.Concat(fakekit.Items(profile.Content(), "spec", "claimPropertySets"), fakekit.Items(profile.Content(), "status", "claimPropertySets"))
		}
	}
	return []map[string]any{
		{"accessModes": []any{"ReadWriteMany"}, "volumeMode": "Block"},
		{"accessModes": []any{"ReadWriteOnce"}, "volumeMode": "Block"},
		{"accessModes": []any{"ReadWriteOnce"}, "volumeMode": "Filesystem"},
	}
}

// addModes completes the spec of a claim with the first pair of modes that agrees with the spec.
func addModes(spec map[string]any, pairs []map[string]any) {
	for _, pair := range pairs {
		agrees := func(field string) bool { return spec[field] == nil || fakekit.Equal(spec[field], pair[field]) }
		if agrees("accessModes") && agrees("volumeMode") {
			maps.Copy(spec, pair)
			return
		}
	}
}
