package simulator

import (
	"maps"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
)

// manifests holds what the timeline has written to each object, like the annotation in which kubectl apply keeps the
// last manifest.
type manifests map[engine.Ref]map[string]any

func (m *manifests) set(ref engine.Ref, manifest map[string]any) {
	if *m == nil {
		*m = manifests{}
	}
	(*m)[ref] = manifest
}

// lastWritten returns what the scenario has stated about an object so far, or nil.
func (u user) lastWritten(ref engine.Ref) map[string]any {
	if manifest, ok := u.manifests[ref]; ok {
		return manifest
	}
	for _, o := range slices.Backward(u.Scenario.Given.Objects) {
		if engine.ParseKey(o.Kind, o.Key()) == ref {
			return o.Content
		}
	}
	return nil
}

// reapply replaces a stored object. Like kubectl apply, it removes only the metadata that the user has written.
func (u user) reapply(ref engine.Ref, stored, manifest map[string]any) error {
	live, stated := jsonobj.Map(stored, "metadata"), jsonobj.Map(manifest, "metadata")
	if uid := jsonobj.String(stated, "uid"); uid == "" || uid == live["uid"] { // another UID describes another object
		next := withOthersMetadata(stated, jsonobj.Map(u.lastWritten(ref), "metadata"), live)
		manifest = jsonobj.WithKey(manifest, "metadata", next)
		if live["deletionTimestamp"] != nil && len(jsonobj.List(live, "finalizers")) > 0 && len(jsonobj.List(next, "finalizers")) == 0 {
			next["finalizers"] = nil
			return u.Patch(ref, "", manifest) // unlike a replacement, a patch completes the deletion
		}
	}
	_, err := u.API.Apply(manifest)
	return err
}

// withOthersMetadata returns the stated metadata, and what the live metadata has beyond the previous manifest's. A
// stated list replaces the live one, as kubectl apply does for a custom resource.
func withOthersMetadata(stated, previous, live map[string]any) map[string]any {
	next := maps.Clone(stated)
	for _, field := range []string{"labels", "annotations"} {
		kept := maps.Clone(jsonobj.Map(live, field))
		for key := range jsonobj.Map(previous, field) {
			delete(kept, key)
		}
		if len(kept) > 0 {
			next[field] = jsonobj.MergePatch(kept, jsonobj.Map(stated, field))
		}
	}
	for _, field := range []string{"finalizers", "ownerReferences"} {
		kept := slices.DeleteFunc(slices.Clone(jsonobj.List(live, field)), func(item any) bool {
			return slices.ContainsFunc(jsonobj.List(previous, field), func(own any) bool { return jsonobj.Equal(own, item) })
		})
		if _, isStated := stated[field]; !isStated && len(kept) > 0 {
			next[field] = kept
		}
	}
	return next
}
