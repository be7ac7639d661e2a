package standin

import (
	"cmp"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/vmreplay/vmreplay/sim/engine"
)

// Meta holds the metadata that fakes read from any object.
type Meta struct {
	Revision engine.Revision
	Ref      engine.Ref
	UID      string
	// Deleting is true if deletionTimestamp is set.
	Deleting bool
	Created  time.Time
}

// MetaOf extracts the Meta of a revision. Fakes call it once per revision instead of decoding typed
// objects, which would take most of a run's time.
func MetaOf(r engine.Revision) Meta {
	c := r.Content()
	return Meta{
		Revision: r,
		Ref:      r.Ref(),
		UID:      String(c, "metadata", "uid"),
		Deleting: String(c, "metadata", "deletionTimestamp") != "",
		Created:  Time(c, "metadata", "creationTimestamp"),
	}
}

// Content returns the object as decoded JSON. It must not be modified.
func (m *Meta) Content() map[string]any { return m.Revision.Content() }

// Key returns "namespace/name" or "name".
func (m *Meta) Key() string { return m.Ref.Key() }

// Label returns the value of a label, or "".
func (m *Meta) Label(name string) string {
	return String(m.Content(), "metadata", "labels", name)
}

// LabelsOf returns an object's labels for use with selectors.
func LabelsOf(content map[string]any) labels.Set {
	all := labels.Set{}
	for name, value := range Map(content, "metadata", "labels") {
		all[name], _ = value.(string)
	}
	return all
}

// Annotation returns the value of an annotation, or "".
func (m *Meta) Annotation(name string) string {
	return String(m.Content(), "metadata", "annotations", name)
}

// HasFinalizer reports whether the object has the finalizer.
func (m *Meta) HasFinalizer(name string) bool {
	return slices.Contains(m.Finalizers(), any(name))
}

// An Owner is an object's controlling owner. It is the zero value if there is none.
type Owner struct{ Kind, Name, UID string }

// OwnerOf returns the controller among an object's ownerReferences.
func OwnerOf(content map[string]any) Owner {
	for _, o := range Items(content, "metadata", "ownerReferences") {
		if Bool(o, "controller") {
			return Owner{String(o, "kind"), String(o, "name"), String(o, "uid")}
		}
	}
	return Owner{}
}

// ControllerRef returns an ownerReference that names owner as the controller.
func ControllerRef(apiVersion string, owner *Meta) map[string]any {
	return map[string]any{
		"apiVersion": apiVersion, "kind": owner.Ref.Kind, "name": owner.Ref.Name, "uid": owner.UID,
		"controller": true, "blockOwnerDeletion": true,
	}
}

// Finalizers returns the object's finalizers as decoded JSON, or nil.
func (m *Meta) Finalizers() []any {
	list, _ := Field(m.Content(), "metadata", "finalizers").([]any)
	return list
}

// WithoutFinalizer returns a copy of the finalizers without the named one.
func (m *Meta) WithoutFinalizer(name string) []any {
	return slices.DeleteFunc(slices.Clone(m.Finalizers()), func(f any) bool { return f == name })
}

// DropFinalizer removes a finalizer from an object copied with Edit.
func DropFinalizer(content map[string]any, name string) {
	list, _ := Field(content, "metadata", "finalizers").([]any)
	SetList(content, slices.DeleteFunc(slices.Clone(list), func(f any) bool { return f == name }), "metadata", "finalizers")
}

// Sibling returns the key of another object in the same namespace.
func (m *Meta) Sibling(name string) string {
	return engine.Ref{Namespace: m.Ref.Namespace, Name: name}.Key()
}

// These are the kinds that nearly every fake watches.
const (
	KindPod  = "Pod"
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
