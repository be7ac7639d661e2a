package check

import (
	"maps"
	"slices"

	clusterstate "github.com/vmreplay/vmreplay/sim/internal/engine/state"
)

// Conditions indexes a list of status conditions by type. It returns nil if an item is not a
// condition. Comparisons ignore the order of conditions and treat a missing one as False.
func Conditions(list any) map[string]map[string]any {
	return clusterstate.Conditions(list)
}

// conditionDiffs returns the conditions in found that do not match want.
func conditionDiffs(at string, want, found map[string]map[string]any) (all []Mismatch) {
	for _, name := range slices.Sorted(maps.Keys(want)) {
		switch c := found[name]; {
		case c != nil:
			all = append(all, fieldDiffs(at+"."+name, want[name], c)...)
		case want[name]["status"] != "False":
			all = append(all, Mismatch{Field: at + "." + name, Expected: want[name], absentCondition: true})
		}
	}
	return all
}
