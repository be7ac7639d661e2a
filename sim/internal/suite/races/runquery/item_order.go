package runquery

import (
	"maps"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
)

// A sortedRevision has the named items of each list in the order of their names. Controllers often collect conditions in a
// map, so the order in the object differs between two runs that mean the same.
type sortedRevision struct{ engine.Revision }

// Content implements engine.Revision.
func (r sortedRevision) Content() map[string]any { return sortedFields("", r.Revision.Content()) }

// withSortedItems takes a result of objectsAfter.
func withSortedItems(objects map[string][]engine.Revision) map[string][]engine.Revision {
	sorted := map[string][]engine.Revision{}
	for kind, revisions := range objects {
		for _, r := range revisions {
			sorted[kind] = append(sorted[kind], sortedRevision{r})
		}
	}
	return sorted
}

func sortedFields(path string, fields map[string]any) map[string]any {
	sorted := make(map[string]any, len(fields))
	for key, value := range fields {
		sorted[key] = sortedValue(strings.TrimPrefix(path+"."+key, "."), value)
	}
	return sorted
}

func sortedValue(path string, value any) any {
	switch v := value.(type) {
	case map[string]any:
		return sortedFields(path, v)
	case []any:
		items := slices.Clone(inOrderOfNames(path, v))
		for i, item := range items {
			items[i] = sortedValue(path, item)
		}
		return items
	}
	return value
}

// inOrderOfNames returns a list as it is if its items have no names, because the order of arguments, for example, matters.
func inOrderOfNames(path string, list []any) (sorted []any) {
	byName := map[string]any{}
	for i, name := range state.ItemNames(path, list) {
		byName[name] = list[i]
	}
	if len(byName) < len(list) {
		return list
	}
	for _, name := range slices.Sorted(maps.Keys(byName)) {
		sorted = append(sorted, byName[name])
	}
	return sorted
}
