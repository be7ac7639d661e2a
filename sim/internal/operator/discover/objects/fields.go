package objects

import (
	"iter"
	"maps"
	"slices"
)

// FieldsIn yields the name and value of each field at any depth of a JSON value. Siblings come in the order of their
// names, and a field comes before those inside it.
func FieldsIn(value any) iter.Seq2[string, any] {
	return func(yield func(string, any) bool) { visitFields(value, yield) }
}

func visitFields(value any, yield func(string, any) bool) (goOn bool) {
	switch v := value.(type) {
	case []any:
		for _, item := range v {
			if !visitFields(item, yield) {
				return false
			}
		}
	case map[string]any:
		for _, name := range slices.Sorted(maps.Keys(v)) {
			if !yield(name, v[name]) || !visitFields(v[name], yield) {
				return false
			}
		}
	}
	return true
}
