package apiserver

import (
	"cmp"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/registry/rest"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"
)

// Only server-side apply needs field ownership, so it is not computed until an object is first
// applied. At that point the earlier managers are reconstructed from the object's history. From
// then on, every write of the object maintains metadata.managedFields. fieldtracking.go has the exceptions.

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

// updateManagedFields records the ownership changes of a write other than an apply in the metadata
// of next, which must not be shared yet. It skips objects that were never applied.
func (s *Server) updateManagedFields(next, old *Object, w write) {
	if w.managed {
		return
	}
	meta := next.meta()
	given, isSet := meta["managedFields"].([]any)
	before := old.meta()["managedFields"]
	delete(meta, "managedFields")
	if before == nil {
		return
	}
	if w.subresource == "" && isSet && isReset(given) {
		return
	}
	managed, _ := s.manageFields(old.res, managedWrite{by: w.managerID()}, old.content, next.content) // only an apply can fail
	setManaged(meta, managed, before, s.now())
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

// setManaged copies the managedFields that the library computed, replacing its wall-clock times.
// Unchanged entries keep their time, and the others get the time of the write.
func setManaged(meta, managed map[string]any, before any, written string) {
	list, _ := child(managed, "metadata")["managedFields"].([]any)
	known, _ := before.([]any)
	timed := make([]any, len(list))
	for i, e := range list {
		entry := with(e.(map[string]any), "time", nil)
		if k := slices.IndexFunc(known, func(k any) bool { return equal(with(k.(map[string]any), "time", nil), entry) }); k >= 0 {
			timed[i] = known[k]
			continue
		}
		entry["time"] = written
		timed[i] = entry
	}
	if len(timed) == 0 {
		delete(meta, "managedFields")
		return
	}
	meta["managedFields"] = timed
}

// managedState returns an object's content with managedFields, reconstructing them from its history
// if it has none yet.
func (s *Server) managedState(o *Object) map[string]any {
	if o.meta()["managedFields"] != nil || s.bare != nil {
		return o.content
	}
	past, whole := s.store(o.res).revisionsOf(o)
	if !whole || wasReset(past) {
		// The owners are unknown, so the field manager library will attribute all fields to the
		// manager "before-first-apply".
		return o.content
	}
	var fields any
	live := past[0].res.emptyObject()
	for _, state := range past {
		if state.writer.manager == "" {
			live = with(state.content, "metadata", with(state.meta(), "managedFields", fields))
			continue
		}
		managed, _ := s.manageFields(state.res, managedWrite{by: state.writer}, live, o.res.withoutAdmissionDefaults(state.content))
		meta := maps.Clone(state.meta())
		setManaged(meta, managed, fields, timestamp(state.written))
		fields = meta["managedFields"]
		live = with(state.content, "metadata", meta)
	}
	return with(o.content, "metadata", with(o.meta(), "managedFields", fields))
}

// wasReset reports whether a client cleared managedFields in one of an object's revisions.
func wasReset(past []*Object) bool {
	for i, o := range past[1:] {
		if o.writer.manager != "" && o.meta()["managedFields"] == nil && past[i].meta()["managedFields"] != nil {
			return true
		}
	}
	return false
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

// revisionsOf returns an object's revisions since its creation. whole is false if the store's log
// of recent writes does not go back that far.
func (s *store) revisionsOf(o *Object) (states []*Object, whole bool) {
	for _, r := range slices.Backward(s.log) {
		if r.object.key != o.key {
			continue
		}
		states = append(states, r.object)
		if r.previous == nil {
			slices.Reverse(states)
			return states, true
		}
	}
	return nil, false
}
