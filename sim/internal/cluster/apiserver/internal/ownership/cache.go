package ownership

import (
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/managedfields"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/jsonmap"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/internal/util/memo"
)

// Managers computes managedFields for one kind with Kubernetes' own code. Controllers apply
// the same configuration repeatedly, and runs of one scenario have the same objects, so results are
// cached by content across all runs of the process.
type Managers struct {
	res        *kind.Resource
	apiVersion string
	custom     bool // a CRD defines the kind
	versions   runtime.ObjectConvertor

	byTarget memo.Memo[ManagerID, *managedfields.FieldManager] // one field manager per subresource and version, created on demand because each holds the whole schema
	Results  memo.Memo[ManagedWrite, map[string]any]
	changes  memo.Memo[fieldChange, []any] // the undated managedFields after an update
}

// New returns the field managers of a kind, which is custom if a CRD defines it. The results of versions
// must depend only on its arguments, because they are cached.
func New(res *kind.Resource, custom bool, versions runtime.ObjectConvertor) *Managers {
	return &Managers{res: res, apiVersion: res.GVK().GroupVersion().String(), custom: custom, versions: versions}
}

// A ManagedWrite identifies one write: an apply if intent is set, otherwise an update.
type ManagedWrite struct {
	By         ManagerID
	Intent     bool
	Force      bool
	live, next memo.Hash
}

// NewFieldManager returns Kubernetes' field manager for the subresource and the version of a writer.
func (m *Managers) NewFieldManager(by ManagerID, types managedfields.TypeConverter, versions runtime.ObjectConvertor) (*managedfields.FieldManager, error) {
	create, gvk := managedfields.NewDefaultFieldManager, m.res.GVK()
	if !by.Version.Empty() {
		gvk = by.Version.WithKind(m.res.Kind)
	}
	if m.custom {
		create = managedfields.NewDefaultCRDFieldManager
	}
	return create(types, versions, NoopConverter{}, NoopConverter{}, gvk, gvk.GroupVersion(), by.Subresource, m.resetFields(by.Subresource))
}

// write returns the object with its managedFields after a write. The result is shared and must not
// be modified.
func (m *Managers) write(this ManagedWrite, live, next map[string]any) (map[string]any, error) {
	version := jsonmap.Text(jsonmap.Child(live, "metadata"), "resourceVersion")
	given, isGiven := jsonmap.Child(next, "metadata")["resourceVersion"]
	if version == "" || isGiven && (this.Intent || given != version) {
		return m.cached(this, live, next)
	}
	if isGiven {
		next = withVersion(next, anyVersion)
	}
	result, err := m.cached(this, withVersion(live, anyVersion), next)
	if jsonmap.Text(jsonmap.Child(result, "metadata"), "resourceVersion") == anyVersion {
		result = withVersion(result, version)
	}
	return result, err
}

// anyVersion replaces a resourceVersion that a write only carries along. Runs thus share the result,
// although one additional write in a run shifts all later versions.
const anyVersion = "any"

func withVersion(content map[string]any, version string) map[string]any {
	return jsonmap.With(content, "metadata", jsonmap.With(jsonmap.Child(content, "metadata"), "resourceVersion", version))
}

func (m *Managers) cached(this ManagedWrite, live, next map[string]any) (map[string]any, error) {
	this.live, this.next = memo.Content(live), memo.Content(next)
	return m.Results.Get(this, func() (map[string]any, error) {
		target := ManagerID{Subresource: this.By.Subresource, Version: this.By.Version}
		fields, err := m.byTarget.Get(target, func() (*managedfields.FieldManager, error) {
			return m.NewFieldManager(target, managedTypes{m.res.Rules.Code().Types()}, m.versions)
		})
		if err != nil {
			return nil, err
		}
		if this.Intent { // the field manager only reads an applied configuration
			return this.Run(fields, newManagedObject(live), &unstructured.Unstructured{Object: next})
		}
		return this.Run(fields, newManagedObject(live), newManagedObject(next))
	})
}

// Run calls the field manager, which may modify the two objects.
func (w ManagedWrite) Run(fields *managedfields.FieldManager, live, next runtime.Object) (map[string]any, error) {
	if before := live.(metav1.Object); !w.Intent && before.GetUID() == "" && len(before.GetManagedFields()) == 0 {
		return w.create(fields, live, next)
	}
	if !w.Intent {
		return managedContent(fields.UpdateNoErrors(live, next, w.By.Manager))
	}
	object, err := fields.Apply(live, next, w.By.Manager, w.Force)
	if err != nil {
		return nil, err
	}
	return managedContent(object)
}

// create is run for a new object. If such an object has no manager, the library draws from math/rand's global source, which
// a cached result would not do. That source also jitters the controllers in this process, so two runs would differ. The
// empty object therefore gets a manager without fields, which the library drops.
func (w ManagedWrite) create(fields *managedfields.FieldManager, empty, next runtime.Object) (map[string]any, error) {
	nobody := metav1.ManagedFieldsEntry{
		Manager: DirectManager, Operation: metav1.ManagedFieldsOperationApply, FieldsType: "FieldsV1", FieldsV1: &metav1.FieldsV1{},
		APIVersion: empty.GetObjectKind().GroupVersionKind().GroupVersion().String(),
	}
	nobody.FieldsV1.SetRawBytes([]byte("{}"))
	empty.(metav1.Object).SetManagedFields([]metav1.ManagedFieldsEntry{nobody})
	if object, err := fields.Update(empty, next, w.By.Manager); err == nil {
		next = object
	}
	return managedContent(next) // as with kube-apiserver, a write succeeds although its fields cannot be tracked
}

// UnstructuredCopy returns a deep copy of content.
func UnstructuredCopy(content map[string]any) *unstructured.Unstructured {
	return &unstructured.Unstructured{Object: runtime.DeepCopyJSON(content)}
}

// CRDVersions compare fields that were written in different versions of a CRD.
type CRDVersions interface {
	managedfields.TypeConverter
	runtime.ObjectConvertor
}

// Manage returns an object with its managedFields after a write in the version of m. The result
// must not be modified.
func (m *Managers) Manage(this ManagedWrite, live, next map[string]any, versions CRDVersions) (map[string]any, error) {
	entries := slices.Concat(EntriesOf(live), EntriesOf(next))
	inOtherVersion := func(v any) bool {
		return jsonmap.AsMap(v)["apiVersion"] != m.apiVersion
	}
	if !m.custom || !inOtherVersion(live) && !slices.ContainsFunc(entries, inOtherVersion) {
		return m.write(this, live, next)
	}
	// The result may depend on a conversion webhook, so it is not cached.
	fields, err := m.NewFieldManager(this.By, versions, versions)
	if err != nil {
		return nil, err
	}
	return this.Run(fields, UnstructuredCopy(live), UnstructuredCopy(next))
}
