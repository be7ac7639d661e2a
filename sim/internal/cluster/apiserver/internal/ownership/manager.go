// Package ownership computes managedFields and merges a server-side apply. It runs Kubernetes' field manager, and
// caches the results for all runs of the process.
package ownership

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/registry/rest"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/jsonmap"
)

// A ManagerID identifies the writer of a revision in managedFields.
type ManagerID struct {
	Manager     string
	Subresource string
	Version     schema.GroupVersion // set if the request addressed a built-in kind in another version than the stored one
}

// DirectManager is the field manager of writes made through the server's Go methods, as opposed to
// HTTP requests.
const DirectManager = "cluster"

// resetFields returns the fields that a write to this subresource cannot set, and that its manager
// therefore does not own.
func (m *Managers) resetFields(subresource string) map[fieldpath.APIVersion]fieldpath.Filter {
	strategy := any(m.res.Rules.Code().Strategy)
	if subresource != "" {
		strategy = m.res.Rules.Code().Below[subresource]
	}
	if resets, ok := strategy.(rest.ResetFieldsStrategy); ok {
		return fieldpath.NewExcludeFilterSetMap(resets.GetResetFields())
	}
	return nil
}

// NoopConverter neither converts nor defaults objects. It serves where all of them are unstructured
// content in one version.
type NoopConverter struct{}

// Convert implements runtime.ObjectConvertor.
func (NoopConverter) Convert(_, _, _ any) error { return nil }

// ConvertToVersion implements runtime.ObjectConvertor.
func (NoopConverter) ConvertToVersion(in runtime.Object, _ runtime.GroupVersioner) (runtime.Object, error) {
	return in, nil
}

// ConvertFieldLabel implements runtime.ObjectConvertor.
func (NoopConverter) ConvertFieldLabel(_ schema.GroupVersionKind, label, value string) (string, string, error) {
	return label, value, nil
}

// Default implements runtime.ObjectDefaulter.
func (NoopConverter) Default(runtime.Object) {}

// New implements runtime.ObjectCreater.
func (NoopConverter) New(kind schema.GroupVersionKind) (runtime.Object, error) {
	u := &unstructured.Unstructured{}
	u.SetGroupVersionKind(kind)
	return u, nil
}

// IsReset reports whether the client asks to clear managedFields: the list is empty or has a single
// empty entry.
func IsReset(list []any) bool {
	if len(list) == 0 {
		return true
	}
	only, _ := list[0].(map[string]any)
	return len(list) == 1 && len(only) == 0
}

// emptyObject returns the object that a create is compared with. For a built-in kind it is the zero
// Go value, which already has a spec, so no manager owns the spec field itself.
func (m *Managers) emptyObject() map[string]any {
	if m.custom || m.res.New == nil {
		return map[string]any{"apiVersion": m.apiVersion, "kind": m.res.Kind, "metadata": map[string]any{}}
	}
	return jsonmap.MustFromTyped(m.res.New())
}
