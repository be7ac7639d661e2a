package ownership

import (
	"cmp"
	"maps"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/jsonmap"
)

// undated replaces the times of the entries that the field manager gets. The field manager puts the wall-clock
// time into the writer's entry, which is then recognizable even in a cached result.
const undated = "1970-01-01T00:00:01Z"

// WithUndatedEntries returns content with the given managedFields, all of which have the time undated.
func WithUndatedEntries(content map[string]any, entries []any) map[string]any {
	list := make([]any, len(entries))
	for i, e := range entries {
		list[i] = jsonmap.With(jsonmap.AsMap(e), "time", undated)
	}
	meta := jsonmap.With(jsonmap.Child(content, "metadata"), "managedFields", nil)
	SetEntries(meta, list)
	return jsonmap.With(content, "metadata", meta)
}

// DatedEntries undoes WithUndatedEntries, gives the writer's entry the time now, and sorts the entries as
// kube-apiserver does.
func DatedEntries(entries, before []any, now string) []any {
	dated := make([]any, len(entries))
	for i, e := range entries {
		entry := maps.Clone(jsonmap.AsMap(e))
		k := slices.IndexFunc(before, func(b any) bool {
			return CompareEntries(b, e, "operation", "manager", "apiVersion", "subresource") == 0
		})
		switch {
		case k >= 0 && entry["time"] == undated:
			jsonmap.Set(entry, "time", jsonmap.AsMap(before[k])["time"])
		case entry["subresource"] == "scale": // kube-apiserver loses the time when it copies the entry from the Scale
			delete(entry, "time")
		case entry["time"] != nil:
			entry["time"] = now
		}
		if k >= 0 && jsonmap.Equal(entry["fieldsV1"], jsonmap.AsMap(before[k])["fieldsV1"]) {
			jsonmap.Set(entry, "fieldsV1", jsonmap.AsMap(before[k])["fieldsV1"]) // revisions share the memory
		}
		dated[i] = entry
	}
	slices.SortStableFunc(dated, func(a, b any) int {
		return CompareEntries(a, b, "operation", "time", "manager", "apiVersion", "subresource")
	})
	return dated
}

// CompareEntries orders two maps by their strings at some keys.
func CompareEntries(a, b any, keys ...string) int {
	for _, key := range keys {
		if order := cmp.Compare(jsonmap.Text(jsonmap.AsMap(a), key), jsonmap.Text(jsonmap.AsMap(b), key)); order != 0 {
			return order
		}
	}
	return 0
}

// Same reports whether two revisions have the same managedFields. As for a real server, a new time alone
// is no reason to write.
func Same(a, b map[string]any) bool {
	x, y := EntriesOf(a), EntriesOf(b)
	if same := jsonmap.Equal(x, y); same || len(x) != len(y) {
		return same
	}
	for _, e := range x {
		entry := jsonmap.With(jsonmap.AsMap(e), "time", nil)
		if !slices.ContainsFunc(y, func(other any) bool { return jsonmap.Equal(entry, jsonmap.With(jsonmap.AsMap(other), "time", nil)) }) {
			return false
		}
	}
	return true
}
