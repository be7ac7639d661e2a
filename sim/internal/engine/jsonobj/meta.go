package jsonobj

import (
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// Meta holds the metadata that every object has.
type Meta struct {
	Revision engine.Revision
	Ref      engine.Ref
	UID      string
	// Deleting is true if deletionTimestamp is set.
	Deleting bool
	Created  time.Time
}

// MetaOf extracts the Meta of a revision.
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

// Annotation returns the value of an annotation, or "".
func (m *Meta) Annotation(name string) string {
	return String(m.Content(), "metadata", "annotations", name)
}

// HasFinalizer reports whether the object has the finalizer.
func (m *Meta) HasFinalizer(name string) bool {
	return slices.Contains(m.Finalizers(), any(name))
}

// Finalizers returns the object's finalizers as decoded JSON, or nil.
func (m *Meta) Finalizers() []any { return List(m.Content(), "metadata", "finalizers") }

// WithoutFinalizer returns a copy of the finalizers without the named one.
func (m *Meta) WithoutFinalizer(name string) []any {
	return slices.DeleteFunc(slices.Clone(m.Finalizers()), func(f any) bool { return f == name })
}

// Sibling returns the key of another object in the same namespace.
func (m *Meta) Sibling(name string) string {
	return engine.Ref{Namespace: m.Ref.Namespace, Name: name}.Key()
}

// LabelsOf returns an object's labels for use with selectors.
func LabelsOf(content map[string]any) labels.Set {
	all := labels.Set{}
	for name, value := range Map(content, "metadata", "labels") {
		all[name], _ = value.(string)
	}
	return all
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

// KindPod is the kind of pods.
const KindPod = "Pod"

// KindOf returns the kind of an object.
func KindOf(object map[string]any) string {
	return (&unstructured.Unstructured{Object: object}).GetKind()
}

// KeyOf returns "namespace/name", or the name of an object without a namespace.
func KeyOf(object map[string]any) string {
	u := unstructured.Unstructured{Object: object}
	return strings.TrimPrefix(u.GetNamespace()+"/"+u.GetName(), "/")
}

// SameObject reports whether two manifests have the same kind and key.
func SameObject(a, b map[string]any) bool { return KindOf(a) == KindOf(b) && KeyOf(a) == KeyOf(b) }
