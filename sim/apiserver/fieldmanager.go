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

// Who manages which field is known to few: it is asked for by server-side apply
// alone. So nothing is computed until an object is first applied; then what its
// managers did before is read out of the history. From there on every write of
// that object keeps metadata.managedFields.

// An author is who made a state of an object, as managedFields tell it.
type managerID struct {
	manager     string
	subresource string
}

// directManager is the manager of writes that came over no wire.
const directManager = "cluster"

func (w write) managerID() managerID {
	return managerID{cmp.Or(w.manager, directManager), w.subresource}
}

// resetFields are what a write through an endpoint cannot set, so its sender
// does not manage it either.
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

// asIs does not convert, default or type objects: each kind has one version
// here, and content is what its JSON decodes to.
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

// manage tracks what a write that is no apply changed, and writes it into the
// metadata of next, which is not shared yet. Objects that nobody ever applied are
// left alone.
func (s *Server) updateManagedFields(next, old *Object, w write) {
	if w.applied {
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
	managed, _ := old.res.managers.write(managedWrite{by: w.managerID()}, old.content, next.content) // only an apply is refused
	setManaged(meta, managed, before, s.now())
}

// isReset says that a client wants the tracking to start anew: the list has no
// entry, or one that is empty.
func isReset(list []any) bool {
	if len(list) == 0 {
		return true
	}
	only, _ := list[0].(map[string]any)
	return len(list) == 1 && len(only) == 0
}

// setManaged takes over the managedFields that the library computed, but not its
// clock: entries that are as they were keep their time, others get that of the write.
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

// managedState is an object with the managedFields that its history gives, if it
// does not have them yet.
func (s *Server) managedState(o *Object) map[string]any {
	if o.meta()["managedFields"] != nil {
		return o.content
	}
	past, whole := s.store(o.res).revisionsOf(o)
	if !whole {
		// The library then takes all fields for those of "before-first-apply".
		return o.content
	}
	var fields any
	live := o.res.emptyObject()
	for _, state := range past {
		if state.writer.manager == "" {
			live = with(state.content, "metadata", with(state.meta(), "managedFields", fields))
			continue
		}
		managed, _ := o.res.managers.write(managedWrite{by: state.writer}, live, o.res.withoutAdmissionDefaults(state.content))
		meta := maps.Clone(state.meta())
		setManaged(meta, managed, fields, timestamp(state.written))
		fields = meta["managedFields"]
		live = with(state.content, "metadata", meta)
	}
	return with(o.content, "metadata", with(o.meta(), "managedFields", fields))
}

// nothing is what an object that is not there compares to. Of a built-in kind it
// is the empty Go value, whose spec is there already, so nobody owns it.
func (r *resource) emptyObject() map[string]any {
	if r.custom || r.New == nil {
		return map[string]any{"apiVersion": r.apiVersion, "kind": r.Kind, "metadata": map[string]any{}}
	}
	return ToContent(r.New())
}

// asSent is content without what the server itself put in.
func (r *resource) withoutAdmissionDefaults(content map[string]any) map[string]any {
	for _, key := range admissionDefaults[r.Kind] {
		if spec := child(content, "spec"); spec[key] != nil {
			content = with(content, "spec", with(spec, key, nil))
		}
	}
	return content
}

// lineage gives the states that an object went through, from its creation on;
// whole is false if the history does not go back that far.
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
