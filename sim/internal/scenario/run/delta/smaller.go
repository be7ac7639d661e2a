package delta

import (
	"cmp"
	"maps"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
)

// maxSmaller limits the result of Smaller.
const maxSmaller = 32

// Smaller returns simpler versions of a change, the simplest first: with fewer With, Objects, keys
// or items, or with smaller numbers. Each is strictly simpler, so repeated shrinking ends. They
// may be invalid.
func Smaller(c FieldChange) (all []FieldChange) {
	for _, with := range Fewer(c.With) {
		all = append(all, FieldChange{c.Path, c.Value, c.Remove, with, c.Objects})
	}
	for _, objects := range Fewer(c.Objects) {
		all = append(all, FieldChange{c.Path, c.Value, c.Remove, c.With, objects})
	}
	for _, value := range smallerValues(c.Value) {
		all = append(all, FieldChange{c.Path, value, c.Remove, c.With, c.Objects})
	}
	slices.SortStableFunc(all, func(a, b FieldChange) int { return cmp.Compare(weight(a), weight(b)) })
	return all[:min(len(all), maxSmaller)]
}

func weight(c FieldChange) int {
	const perObject = 64
	n := len(kind.AppendJSON(nil, c.Value)) + perObject*len(c.Objects)
	for _, with := range c.With {
		n += len(with.Path.String()) + weight(with)
	}
	return n
}

// Fewer returns the empty list, the halves of a long list, and the list without each item.
func Fewer[T any](list []T) (all [][]T) {
	if len(list) > 1 {
		all = append(all, []T{})
	}
	if half := len(list) / 2; half > 1 {
		all = append(all, list[:half:half], list[half:])
	}
	for i := range min(len(list), maxSmaller) {
		all = append(all, append(append([]T{}, list[:i]...), list[i+1:]...))
	}
	return all
}

func smallerValues(value any) (all []any) {
	switch v := value.(type) {
	case int64:
		for _, n := range []int64{0, 1, v / 2} {
			if n >= 0 && n < v && !slices.Contains(all, any(n)) {
				all = append(all, n)
			}
		}
	case []any:
		for _, list := range Fewer(v) {
			all = append(all, list)
		}
		for i := 0; i < len(v) && len(all) < 2*maxSmaller; i++ {
			for _, item := range smallerValues(v[i]) {
				all = append(all, slices.Replace(slices.Clone(v), i, i+1, item))
			}
		}
	case map[string]any:
		keys := slices.Sorted(maps.Keys(v))
		for _, kept := range Fewer(keys) {
			m := maps.Clone(v)
			maps.DeleteFunc(m, func(key string, _ any) bool { _, found := slices.BinarySearch(kept, key); return !found })
			all = append(all, m)
		}
		for i := 0; i < len(keys) && len(all) < 2*maxSmaller; i++ {
			for _, inner := range smallerValues(v[keys[i]]) {
				all = append(all, jsonobj.WithKey(v, keys[i], inner))
			}
		}
	}
	return all
}
