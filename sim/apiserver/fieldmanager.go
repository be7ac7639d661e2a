package apiserver

import (
	"cmp"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/registry/rest"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"
)

// A managerID identifies the writer of a revision in managedFields.
type managerID struct {
	manager     string
	subresource string
	version     schema.GroupVersion // set if the request addressed a built-in kind in another version than the stored one
}

// directManager is the field manager of writes made through the server's Go methods, as opposed to
// HTTP requests.
const directManager = "cluster"

func (w write) managerID() managerID {
	id := managerID{manager: cmp.Or(w.manager, directManager), subresource: w.subresource}
	if w.at.isBuiltinView() {
		id.version = w.at.groupVersion()
	}
	return id
}

// resetFields returns the fields that a write to this subresource cannot set, and that its manager
// therefore does not own.
func (r *resource) resetFields(subresource string) map[fieldpath.APIVersion]fieldpath.Filter {
	strategy := any(r.Rules.Code().Strategy)
	if subresource != "" {
		strategy = r.Rules.Code().Below[subresource]
	}
	if resets, ok := strategy.(rest.ResetFieldsStrategy); ok {
		return fieldpath.NewExcludeFilterSetMap(resets.GetResetFields())
	}
	return nil
}

// noopConverter neither converts nor defaults objects. It serves where all of them are unstructured
// content in one version.
type noopConverter struct{}

func (noopConverter) Convert(_, _, _ any) error { return nil }
func (noopConverter) ConvertToVersion(in runtime.Object, _ runtime.GroupVersioner) (runtime.Object, error) {
	return in, nil
}
func (noopConverter) ConvertFieldLabel(_ schema.GroupVersionKind, label, value string) (string, string, error) {
	return label, value, nil
}
func (noopConverter) Default(runtime.Object) {}
func (noopConverter) New(kind schema.GroupVersionKind) (runtime.Object, error) {
	u := &unstructured.Unstructured{}
	u.SetGroupVersionKind(kind)
	return u, nil
}

// isReset reports whether the client asks to clear managedFields: the list is empty or has a single
// empty entry.
func isReset(list []any) bool {
	if len(list) == 0 {
		return true
	}
	only, _ := list[0].(map[string]any)
	return len(list) == 1 && len(only) == 0
}

// emptyObject returns the object that a create is compared with. For a built-in kind it is the zero
// Go value, which already has a spec, so no manager owns the spec field itself.
func (r *resource) emptyObject() map[string]any {
	if r.custom || r.New == nil {
		return map[string]any{"apiVersion": r.apiVersion, "kind": r.Kind, "metadata": map[string]any{}}
	}
	return ToContent(r.New())
}

// withoutAdmissionDefaults returns content without the fields that the server filled in.
func (r *resource) withoutAdmissionDefaults(content map[string]any) map[string]any {
	for _, key := range admissionDefaults[r.Kind] {
		if spec := child(content, "spec"); spec[key] != nil {
			content = with(content, "spec", with(spec, key, nil))
		}
	}
	return content
}
