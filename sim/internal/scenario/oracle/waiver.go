package oracle

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
)

// A Waiver excludes objects or fields from comparisons.
type Waiver = check.Waiver

func isWaived(waivers []Waiver, kind, field string) bool {
	return slices.ContainsFunc(waivers, func(w Waiver) bool { return w.Covers(kind, field) })
}

// Unwaived returns the differences that no waiver covers.
func Unwaived(diffs []state.Diff, waivers []Waiver) []state.Diff {
	return state.Where(diffs, func(d state.Diff) bool { return !isWaived(waivers, d.Object.Kind, d.Field) })
}

// identity lists the fields by which a final state names an object. No waiver removes them.
var identity = []string{"apiVersion", "kind", "metadata", "metadata.name", "metadata.namespace"}

// WithoutWaived returns the objects of a final state without the objects and fields that are waived.
func WithoutWaived(objects []map[string]any, waivers []Waiver) (all []map[string]any) {
	for _, o := range objects {
		kind := jsonobj.String(o, "kind")
		if isWaived(waivers, kind, "") {
			continue
		}
		waived := func(field string) bool { return !slices.Contains(identity, field) && isWaived(waivers, kind, field) }
		rest := map[string]any{}
		for key, value := range o {
			if value, ok := prune(value, key, waived); ok {
				rest[key] = value
			}
		}
		all = append(all, rest)
	}
	return all
}

// prune returns a copy of the value at path without the waived fields. ok is false if all of it is
// waived.
func prune(value any, path string, waived func(field string) bool) (_ any, ok bool) {
	if waived(path) {
		return nil, false
	}
	switch v := value.(type) {
	case map[string]any:
		rest := map[string]any{}
		for key, inner := range v {
			if inner, ok := prune(inner, path+"."+key, waived); ok {
				rest[key] = inner
			}
		}
		return rest, true
	case []any:
		return pruneList(v, path, waived)
	}
	return value, true
}

// pruneList prunes the named items of a list. A final state compares the length of a list, so one
// with a waived item is waived as a whole. Conditions are compared by type, and can be left out.
func pruneList(list []any, path string, waived func(field string) bool) (_ any, ok bool) {
	names := state.ItemNames(path, list)
	if names == nil {
		return list, true
	}
	var rest []any
	for i, name := range names {
		item, ok := prune(list[i], path+"["+name+"]", waived)
		if fields, _ := item.(map[string]any); path == "status.conditions" && fields["status"] == nil {
			continue
		} else if !ok {
			return nil, false
		}
		rest = append(rest, item)
	}
	return rest, len(rest) > 0
}
