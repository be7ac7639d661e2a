package apiserver

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/managedfields"

	"github.com/vmreplay/vmreplay/sim/recent"
)

// fieldManagers computes managedFields for one kind with Kubernetes' own code. Controllers apply
// the same configuration repeatedly, and runs of one scenario have the same objects, so results are
// cached by content across all runs of the process.
type fieldManagers struct {
	res      *resource
	byTarget recent.Memo[managerID, *managedfields.FieldManager] // one field manager per subresource and version, created on demand because each holds the whole schema
	results  recent.Memo[managedWrite, map[string]any]
	changes  recent.Memo[fieldChange, []any] // the undated managedFields after an update
}

// A managedWrite identifies one write: an apply if intent is set, otherwise an update.
type managedWrite struct {
	by         managerID
	intent     bool
	force      bool
	live, next recent.Hash
}

func (r *resource) newFieldManager(by managerID, types managedfields.TypeConverter, versions runtime.ObjectConvertor) (*managedfields.FieldManager, error) {
	create, gvk := managedfields.NewDefaultFieldManager, r.GVK()
	if !by.version.Empty() {
		gvk = by.version.WithKind(r.Kind)
	}
	if r.custom {
		create = managedfields.NewDefaultCRDFieldManager
	}
	return create(types, versions, noopConverter{}, noopConverter{}, gvk, gvk.GroupVersion(), by.subresource, r.resetFields(by.subresource))
}

// write returns the object with its managedFields after a write. The result is shared and must not
// be modified.
func (m *fieldManagers) write(this managedWrite, live, next map[string]any) (map[string]any, error) {
	version := text(child(live, "metadata"), "resourceVersion")
	given, isGiven := child(next, "metadata")["resourceVersion"]
	if version == "" || isGiven && (this.intent || given != version) {
		return m.cached(this, live, next)
	}
	if isGiven {
		next = withVersion(next, anyVersion)
	}
	result, err := m.cached(this, withVersion(live, anyVersion), next)
	if text(child(result, "metadata"), "resourceVersion") == anyVersion {
		result = withVersion(result, version)
	}
	return result, err
}

// anyVersion replaces a resourceVersion that a write only carries along. Runs thus share the result,
// although one additional write in a run shifts all later versions.
const anyVersion = "any"

func withVersion(content map[string]any, version string) map[string]any {
	return with(content, "metadata", with(child(content, "metadata"), "resourceVersion", version))
}

func (m *fieldManagers) cached(this managedWrite, live, next map[string]any) (map[string]any, error) {
	this.live, this.next = recent.Content(live), recent.Content(next)
	return m.results.Get(this, func() (map[string]any, error) {
		target := managerID{subresource: this.by.subresource, version: this.by.version}
		fields, err := m.byTarget.Get(target, func() (*managedfields.FieldManager, error) {
			return m.res.newFieldManager(target, managedTypes{m.res.Rules.Code().Types()}, m.res.versionConverter())
		})
		if err != nil {
			return nil, err
		}
		if this.intent { // the field manager only reads an applied configuration
			return this.run(fields, newManagedObject(live), &unstructured.Unstructured{Object: next})
		}
		return this.run(fields, newManagedObject(live), newManagedObject(next))
	})
}

// run calls the field manager, which may modify the two objects.
func (w managedWrite) run(fields *managedfields.FieldManager, live, next runtime.Object) (map[string]any, error) {
	if before := live.(metav1.Object); !w.intent && before.GetUID() == "" && len(before.GetManagedFields()) == 0 {
		return w.create(fields, live, next)
	}
	if !w.intent {
		return managedContent(fields.UpdateNoErrors(live, next, w.by.manager))
	}
	object, err := fields.Apply(live, next, w.by.manager, w.force)
	if err != nil {
		return nil, err
	}
	return managedContent(object)
}

// create is run for a new object. If such an object has no manager, the library draws from math/rand's global source, which
// a cached result would not do. That source also jitters the controllers in this process, so two runs would differ. The
// empty object therefore gets a manager without fields, which the library drops.
func (w managedWrite) create(fields *managedfields.FieldManager, empty, next runtime.Object) (map[string]any, error) {
	nobody := metav1.ManagedFieldsEntry{
		Manager: directManager, Operation: metav1.ManagedFieldsOperationApply, FieldsType: "FieldsV1", FieldsV1: &metav1.FieldsV1{},
		APIVersion: empty.GetObjectKind().GroupVersionKind().GroupVersion().String(),
	}
	nobody.FieldsV1.SetRawBytes([]byte("{}"))
	empty.(metav1.Object).SetManagedFields([]metav1.ManagedFieldsEntry{nobody})
	if object, err := fields.Update(empty, next, w.by.manager); err == nil {
		next = object
	}
	return managedContent(next) // as with kube-apiserver, a write succeeds although its fields cannot be tracked
}

func unstructuredCopy(content map[string]any) *unstructured.Unstructured {
	return &unstructured.Unstructured{Object: runtime.DeepCopyJSON(content)}
}
