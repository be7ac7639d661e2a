package check

import (
	"maps"
	"slices"
)

// Conditions indexes a list of status conditions by type. It returns nil if an item is not a
// condition. Comparisons ignore the order of conditions and treat a missing one as False.
func Conditions(list any) map[string]map[string]any {
	all, _ := list.([]any)
	found := make(map[string]map[string]any, len(all))
	for _, one := range all {
		c, _ := one.(map[string]any)
		name, _ := c["type"].(string)
		if status, _ := c["status"].(string); name == "" || status == "" {
			return nil
		}
		found[name] = c
	}
	return found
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
