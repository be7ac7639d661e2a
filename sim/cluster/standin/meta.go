package standin

import (
	"cmp"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/vmreplay/vmreplay/sim/engine"
)

// Meta is what stand-ins read of any object.
type Meta struct {
	Revision engine.Revision
	Ref      engine.Ref
	UID      string
	// Deleting says that a deletionTimestamp is set.
	Deleting bool
	Created  time.Time
}

// MetaOf reads it, once per revision: decoding whole typed objects would take most
// of a run's time.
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

// Content is the object as decoded JSON; never modify it.
func (m *Meta) Content() map[string]any { return m.Revision.Content() }

// Key is "namespace/name", or "name".
func (m *Meta) Key() string { return m.Ref.Key() }

// Label is the value of a label; "" if it is not set.
func (m *Meta) Label(name string) string {
	return String(m.Content(), "metadata", "labels", name)
}

// LabelsOf are the labels of an object, for selectors.
func LabelsOf(content map[string]any) labels.Set {
	all := labels.Set{}
	for name, value := range Map(content, "metadata", "labels") {
		all[name], _ = value.(string)
	}
	return all
}

// Annotation is the value of an annotation; "" if it is not set.
func (m *Meta) Annotation(name string) string {
	return String(m.Content(), "metadata", "annotations", name)
}

// HasFinalizer tells whether a finalizer is set.
func (m *Meta) HasFinalizer(name string) bool {
	return slices.Contains(m.Finalizers(), any(name))
}

// An Owner is the controller that owns an object; the zero value if none does.
type Owner struct{ Kind, Name, UID string }

// OwnerOf reads the controller among an object's ownerReferences.
func OwnerOf(content map[string]any) Owner {
	for _, o := range Items(content, "metadata", "ownerReferences") {
		if Bool(o, "controller") {
			return Owner{String(o, "kind"), String(o, "name"), String(o, "uid")}
		}
	}
	return Owner{}
}

// ControllerRef is an ownerReference that makes an object the controller of
// another.
func ControllerRef(apiVersion string, owner *Meta) map[string]any {
	return map[string]any{
		"apiVersion": apiVersion, "kind": owner.Ref.Kind, "name": owner.Ref.Name, "uid": owner.UID,
		"controller": true, "blockOwnerDeletion": true,
	}
}

// Finalizers are the object's finalizers as JSON has them; nil if there are none.
func (m *Meta) Finalizers() []any {
	list, _ := Field(m.Content(), "metadata", "finalizers").([]any)
	return list
}

// WithoutFinalizer are the finalizers but one.
func (m *Meta) WithoutFinalizer(name string) []any {
	return slices.DeleteFunc(slices.Clone(m.Finalizers()), func(f any) bool { return f == name })
}

// DropFinalizer takes a finalizer out of an edited object.
func DropFinalizer(content map[string]any, name string) {
	list, _ := Field(content, "metadata", "finalizers").([]any)
	SetList(content, slices.DeleteFunc(slices.Clone(list), func(f any) bool { return f == name }), "metadata", "finalizers")
}

// Sibling is the key of another object in the same namespace.
func (m *Meta) Sibling(name string) string {
	return engine.Ref{Namespace: m.Ref.Namespace, Name: name}.Key()
}

// Kinds that nearly every stand-in watches.
const (
	KindPod  = "Pod"
	KindNode = "Node"
)

// Kinds of storage.
const (
	KindClaim  = "PersistentVolumeClaim"
	KindVolume = "PersistentVolume"
	KindClass  = "StorageClass"
)

// A Pod is what stand-ins read of a pod.
type Pod struct {
	Meta
	NodeName string
	Phase    corev1.PodPhase // none reads as Pending
	OwnerUID string          // of the controller that owns it
	// Unschedulable: PodScheduled=False for the reason Unschedulable.
	Unschedulable bool
}

// ReadPod makes the facts of a pod.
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

// Final tells whether the pod has ended.
func (p *Pod) Final() bool { return p.Phase == corev1.PodSucceeded || p.Phase == corev1.PodFailed }

// ClaimsOf are the keys of a pod's claims.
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
