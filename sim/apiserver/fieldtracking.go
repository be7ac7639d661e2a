package apiserver

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/vmreplay/vmreplay/sim/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/recent"
)

// This file records field ownership as kube-apiserver does: from the request with its defaults, before
// admission.

// trackFields sets the managedFields of a write other than an apply, and notes that in w. The metadata of
// object must not be shared. old is nil for a create.
func (s *Server) trackFields(res *resource, object map[string]any, old *Object, w *write) error {
	if w.managed || res.Internal {
		return nil
	}
	given, entries := managedEntriesOf(object), managedEntriesOf(old.contentOrNil())
	if w.subresource != "" || len(given) == 0 && res.custom || equal(given, entries) {
		given = nil
	}
	if _, err := decodeManagedEntries(given); err != nil {
		return badRequest("%s in version %q cannot be handled as a %s: metadata.managedFields: %v", res.Kind, res.Version, res.Kind, err)
	}
	if given != nil && isReset(given) {
		given, entries = nil, nil
	}
	if old == nil || len(given)+len(entries) > 0 { // after a reset, only an apply resumes the tracking
		by := w.managerID()
		if w.scale {
			by.subresource = "scale"
		}
		entries = s.entriesAfterUpdate(res, by, old, object, entries, given)
	}
	w.managed = true
	setEntries(child(object, "metadata"), entries)
	return nil
}

// entriesAfterUpdate returns the managedFields after a write. entries are those before the write, and given
// are the client's replacement, if any.
func (s *Server) entriesAfterUpdate(res *resource, by managerID, old *Object, object map[string]any, entries, given []any) []any {
	object = res.ownable(object)
	if old == nil {
		for _, system := range systemFields {
			delete(child(object, "metadata"), system)
		}
	}
	next, err := res.Rules.Code().Complete(object)
	if err != nil {
		return entries // validation rejects the write
	}
	var live map[string]any
	if old == nil {
		live = res.emptyObject()
		live["apiVersion"], live["kind"] = res.apiVersion, res.Kind
	} else if live = res.ownable(old.content); given == nil && equal(live, next) {
		return entries
	}
	inOtherVersion := func(e any) bool { return asMap(e)["apiVersion"] != res.apiVersion }
	oneVersion := by.version.Empty() && !slices.ContainsFunc(entries, inOtherVersion) && !slices.ContainsFunc(given, inOtherVersion)
	if oneVersion {
		dropIrrelevant(live, next) // a conversion would need the whole objects
	}
	update := func() ([]any, error) {
		managed, err := s.manageFields(res, managedWrite{by: by}, withUndatedEntries(live, entries), withUndatedEntries(next, given))
		return managedEntriesOf(managed), err
	}
	var after []any // only an apply can fail
	if oneVersion && given == nil && !inOtherVersion(live) && !inOtherVersion(next) {
		after, _ = res.managers.changes.Get(fieldChange{by: by, entries: hashEntries(entries), change: hashChange(live, next)}, update)
	} else {
		after, _ = update()
	}
	return datedEntries(after, slices.Concat(given, entries), s.now())
}

// ownable returns a copy of content without run-specific metadata. The versions of a CRD have one owner and
// can be megabytes long, so their hash stands in for them.
func (r *resource) ownable(content map[string]any) map[string]any {
	meta := maps.Clone(child(content, "metadata"))
	for _, key := range kind.Own {
		delete(meta, key)
	}
	content = with(content, "metadata", meta)
	if spec := child(content, "spec"); r.gk == crdKind && spec["versions"] != nil {
		version := map[string]any{"name": fmt.Sprint(recent.Content(spec["versions"])), "served": false, "storage": false}
		content["spec"] = with(spec, "versions", []any{version})
	}
	return content
}

// dropIrrelevant removes the parts of two revisions that cannot affect ownership: those that are equal, and the
// object's identity. The field manager then has less to compare, and similar objects share its cached result.
func dropIrrelevant(live, next map[string]any) {
	liveMeta, nextMeta := child(live, "metadata"), child(next, "metadata")
	exists := liveMeta["uid"] != nil
	for _, key := range []string{"name", "namespace", "uid", "generation"} {
		delete(liveMeta, key)
		delete(nextMeta, key)
	}
	for _, pair := range [][2]map[string]any{{live, next}, {liveMeta, nextMeta}} {
		for key, value := range pair[0] {
			if other, has := pair[1][key]; has && key != "apiVersion" && key != "kind" && key != "metadata" && equal(value, other) {
				delete(pair[0], key)
				delete(pair[1], key)
			}
		}
	}
	if exists { // the field manager recognizes a create by the lack of a UID
		liveMeta["uid"], nextMeta["uid"] = "any", "any"
	}
}

// undated replaces the times of the entries that the field manager gets. The field manager puts the wall-clock
// time into the writer's entry, which is then recognizable even in a cached result.
const undated = "1970-01-01T00:00:01Z"

func withUndatedEntries(content map[string]any, entries []any) map[string]any {
	list := make([]any, len(entries))
	for i, e := range entries {
		list[i] = with(asMap(e), "time", undated)
	}
	meta := with(child(content, "metadata"), "managedFields", nil)
	setEntries(meta, list)
	return with(content, "metadata", meta)
}

// datedEntries undoes withUndatedEntries, gives the writer's entry the time now, and sorts the entries as
// kube-apiserver does.
func datedEntries(entries, before []any, now string) []any {
	dated := make([]any, len(entries))
	for i, e := range entries {
		entry := maps.Clone(asMap(e))
		k := slices.IndexFunc(before, func(b any) bool {
			return compareEntries(b, e, "operation", "manager", "apiVersion", "subresource") == 0
		})
		switch {
		case k >= 0 && entry["time"] == undated:
			set(entry, "time", asMap(before[k])["time"])
		case entry["subresource"] == "scale": // kube-apiserver loses the time when it copies the entry from the Scale
			delete(entry, "time")
		case entry["time"] != nil:
			entry["time"] = now
		}
		if k >= 0 && equal(entry["fieldsV1"], asMap(before[k])["fieldsV1"]) {
			set(entry, "fieldsV1", asMap(before[k])["fieldsV1"]) // revisions share the memory
		}
		dated[i] = entry
	}
	slices.SortStableFunc(dated, func(a, b any) int {
		return compareEntries(a, b, "operation", "time", "manager", "apiVersion", "subresource")
	})
	return dated
}

func compareEntries(a, b any, keys ...string) int {
	for _, key := range keys {
		if order := cmp.Compare(text(asMap(a), key), text(asMap(b), key)); order != 0 {
			return order
		}
	}
	return 0
}

// sameOwnership reports whether two revisions have the same managedFields. As for a real server, a new time alone
// is no reason to write.
func sameOwnership(a, b *Object) bool {
	x, y := managedEntriesOf(a.content), managedEntriesOf(b.content)
	if same := equal(x, y); same || len(x) != len(y) {
		return same
	}
	for _, e := range x {
		entry := with(asMap(e), "time", nil)
		if !slices.ContainsFunc(y, func(other any) bool { return equal(entry, with(asMap(other), "time", nil)) }) {
			return false
		}
	}
	return true
}

func managedEntriesOf(content map[string]any) []any {
	entries, _ := child(content, "metadata")["managedFields"].([]any)
	return entries
}

func setEntries(meta map[string]any, entries []any) {
	if meta["managedFields"] = entries; len(entries) == 0 {
		delete(meta, "managedFields")
	}
}
