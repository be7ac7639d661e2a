package fakekit

import (
	"cmp"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
)

// Meta holds the metadata that fakes read from any object: its Revision, Ref and UID, whether it is Deleting, and
// when it was Created. Its methods read the Content, the Key, a Label, an Annotation and the Finalizers.
type Meta = jsonobj.Meta

// MetaOf extracts the Meta of a revision. Fakes call it once per revision instead of decoding typed
// objects, which would take most of a run's time.
func MetaOf(r engine.Revision) Meta { return jsonobj.MetaOf(r) }

// LabelsOf returns an object's labels for use with selectors.
func LabelsOf(content map[string]any) labels.Set { return jsonobj.LabelsOf(content) }

// An Owner is the Kind, Name and UID of an object's controlling owner. It is the zero value if there is none.
type Owner = jsonobj.Owner

// OwnerOf returns the controller among an object's ownerReferences.
func OwnerOf(content map[string]any) Owner { return jsonobj.OwnerOf(content) }

// ControllerRef returns an ownerReference that names owner as the controller.
func ControllerRef(apiVersion string, owner *Meta) map[string]any {
	return map[string]any{
		"apiVersion": apiVersion, "kind": owner.Ref.Kind, "name": owner.Ref.Name, "uid": owner.UID,
		"controller": true, "blockOwnerDeletion": true,
	}
}

// DropFinalizer removes a finalizer from an object copied with Edit.
func DropFinalizer(content map[string]any, name string) {
	list, _ := Field(content, "metadata", "finalizers").([]any)
	SetList(content, slices.DeleteFunc(slices.Clone(list), func(f any) bool { return f == name }), "metadata", "finalizers")
}

// These are the kinds that nearly every fake watches.
const (
	KindPod  = jsonobj.KindPod
	KindNode = "Node"
)

// These are the storage kinds.
const (
	KindClaim  = "PersistentVolumeClaim"
	KindVolume = "PersistentVolume"
	KindClass  = "StorageClass"
)

// A Pod holds the pod fields that fakes read.
type Pod struct {
	Meta
	NodeName string
	Phase    corev1.PodPhase // Pending if unset
	OwnerUID string          // UID of the controlling owner
	// Unschedulable is true if PodScheduled is False with the reason Unschedulable.
	Unschedulable bool
}

// ReadPod extracts a Pod from a revision.
func ReadPod(r engine.Revision) *Pod {
	c := r.Content()
	scheduled := Condition(c, "PodScheduled")
	return &Pod{
		Meta:     MetaOf(r),
		NodeName: String(c, "spec", "nodeName"),
		Phase:    cmp.Or(corev1.PodPhase(String(c, "status", "phase")), corev1.PodPending),
		OwnerUID: OwnerOf(c).UID,

		Unschedulable: String(scheduled, "status") == "False" && String(scheduled, "reason") == corev1.PodReasonUnschedulable,
	}
}

// Final reports whether the pod has succeeded or failed.
func (p *Pod) Final() bool { return p.Phase == corev1.PodSucceeded || p.Phase == corev1.PodFailed }

// ClaimsOf returns the keys of a pod's claims.
func ClaimsOf(pod engine.Revision) (all []string) {
	for _, v := range Items(pod.Content(), "spec", "volumes") {
		if claim := String(v, "persistentVolumeClaim", "claimName"); claim != "" {
			all = append(all, pod.Ref().Namespace+"/"+claim)
		}
		if Map(v, "ephemeral") != nil {
			all = append(all, pod.Ref().Key()+"-"+String(v, "name"))
		}
	}
	return all
}
