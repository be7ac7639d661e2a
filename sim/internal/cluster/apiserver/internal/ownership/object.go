package ownership

import (
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/managedfields"
	"sigs.k8s.io/structured-merge-diff/v6/typed"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/jsonmap"
)

// A managedObject presents content to the field manager. It keeps managedFields in their Go type, which an Unstructured
// would convert through JSON on every access. It owns only its top-level map and its metadata, because the field
// manager modifies nothing else.
type managedObject struct {
	unstructured.Unstructured
	entries []metav1.ManagedFieldsEntry
}

// someEntries stands in for managedFields while the field manager validates and compares objects. The list is atomic,
// so only its presence matters.
var someEntries = []any{map[string]any{}}

// newManagedObject returns a deep copy as an Unstructured if the metadata is malformed.
func newManagedObject(content map[string]any) runtime.Object {
	meta := jsonmap.Child(content, "metadata")
	if _, has := meta["managedFields"]; !has && meta != nil {
		return &managedObject{Unstructured: unstructured.Unstructured{Object: WithManagedFields(content, nil)}}
	}
	list := EntriesOf(content)
	entries, err := DecodeEntries(list)
	if err != nil || len(list) == 0 || slices.ContainsFunc(list, func(e any) bool { return jsonmap.AsMap(e) == nil }) {
		return UnstructuredCopy(content)
	}
	return &managedObject{Unstructured: unstructured.Unstructured{Object: WithManagedFields(content, someEntries)}, entries: entries}
}

// GetManagedFields implements metav1.Object.
func (o *managedObject) GetManagedFields() []metav1.ManagedFieldsEntry { return o.entries }

// SetManagedFields implements metav1.Object.
func (o *managedObject) SetManagedFields(entries []metav1.ManagedFieldsEntry) {
	o.Unstructured.SetManagedFields(nil)
	o.entries = entries
}

// DeepCopyObject implements runtime.Object. It copies the parts that the object owns.
func (o *managedObject) DeepCopyObject() runtime.Object {
	content := WithManagedFields(o.Object, jsonmap.Child(o.Object, "metadata")["managedFields"])
	return &managedObject{Unstructured: unstructured.Unstructured{Object: content}, entries: o.entries}
}

// managedContent returns the content of a result of the field manager.
func managedContent(result runtime.Object) (map[string]any, error) {
	o, ok := result.(*managedObject)
	if !ok {
		return result.(*unstructured.Unstructured).Object, nil
	}
	entries, err := EncodeEntries(o.entries)
	SetEntries(jsonmap.Child(o.Object, "metadata"), entries)
	return o.Object, err
}

// managedTypes adapts a type converter to managedObject.
type managedTypes struct{ managedfields.TypeConverter }

// ObjectToTyped implements managedfields.TypeConverter.
func (t managedTypes) ObjectToTyped(object runtime.Object, options ...typed.ValidationOptions) (*typed.TypedValue, error) {
	if o, ok := object.(*managedObject); ok {
		object = &o.Unstructured
	}
	return t.TypeConverter.ObjectToTyped(object, options...)
}

// TypedToObject implements managedfields.TypeConverter.
func (t managedTypes) TypedToObject(value *typed.TypedValue) (runtime.Object, error) {
	object, err := t.TypeConverter.TypedToObject(value)
	if err != nil {
		return nil, err
	}
	return newManagedObject(object.(*unstructured.Unstructured).Object), nil
}
