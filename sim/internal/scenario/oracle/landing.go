package oracle

import (
	"fmt"
	"maps"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
)

// This file finds the places in which the values of a spec land.

// placesIn returns the places of all children, without their statuses.
func placesIn(s state.Snapshot) (all []ValuePlace) {
	for _, o := range s.Children() {
		leaves := o.Last().Fields().Leaves
		for _, field := range slices.Sorted(maps.Keys(leaves)) {
			if !state.IsStatus(field) && !(state.Diff{Difference: state.Difference{Object: o.Ref, Field: field, Found: leaves[field]}}).IsMasked() {
				all = append(all, PlacesOf(o.Ref, field, leaves[field])...)
			}
		}
	}
	return all
}

// A leaf is a text or a number in a spec.
type leaf struct {
	field string
	value any
}

// leavesOf returns the texts and numbers at any depth of the value of a field, sorted by their paths.
func leavesOf(field string, value any) (all []leaf) {
	switch v := value.(type) {
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(v)) {
			all = append(all, leavesOf(field+"."+key, v[key])...)
		}
	case []any:
		for i, item := range v {
			all = append(all, leavesOf(fmt.Sprintf("%s[%d]", field, i), item)...)
		}
	case nil, bool:
	default:
		if !isZero(v) {
			all = append(all, leaf{field, v})
		}
	}
	return all
}

// recognisable returns the leaves of a spec whose values no other leaf has.
func recognisable(manifest map[string]any) []leaf {
	all, count := leavesOf("spec", manifest["spec"]), map[string]int{}
	for _, l := range all {
		count[fmt.Sprint(l.value)]++
	}
	return slices.DeleteFunc(all, func(l leaf) bool { return count[fmt.Sprint(l.value)] > 1 })
}

// landings returns the places that hold a leaf's value.
func (l leaf) landings(all []ValuePlace) (found []ValuePlace) {
	for _, p := range all {
		if p.Holds(l.value) {
			found = append(found, p)
		}
	}
	return found
}
