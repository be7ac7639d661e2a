package oracle

import (
	"cmp"
	"maps"
	"slices"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/story/check"
)

// FinalState returns the objects that a process wrote and that exist at the end of every run, reduced
// to the fields on which all runs agree. Runs with different seeds reveal the fields that the
// operator chooses at random.
func FinalState(process string, runs []*engine.Trace) (all []map[string]any) {
	states := make([]map[engine.Ref]map[string]any, 0, len(runs))
	for _, run := range runs {
		states = append(states, Written(process, run))
	}
	refs := slices.SortedFunc(maps.Keys(states[0]), func(a, b engine.Ref) int {
		return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Key(), b.Key()))
	})
	for _, ref := range refs {
		common, ok := any(states[0][ref]), true
		for _, state := range states[1:] {
			if common, ok = Common(common, any(state[ref])); !ok {
				break
			}
		}
		if object, isMap := common.(map[string]any); ok && isMap && object["kind"] != nil {
			all = append(all, object)
		}
	}
	return all
}

// Written returns the last content of the objects that a process wrote to and that exist at the end of
// a run. Of the metadata it keeps only the name and namespace, because other processes write there too.
func Written(process string, run *engine.Trace) map[engine.Ref]map[string]any {
	objects := map[engine.Ref]map[string]any{}
	wrote := map[engine.Ref]bool{}
	for _, step := range run.Steps {
		for _, c := range step.Changes {
			wrote[c.Ref] = wrote[c.Ref] || step.Point.Process == process
			delete(objects, c.Ref)
			if c.After != nil {
				objects[c.Ref] = c.After.Content()
			}
		}
	}
	maps.DeleteFunc(objects, func(ref engine.Ref, content map[string]any) bool { return !wrote[ref] || ignoresObject(ref, content) })
	for ref, content := range objects {
		identity := map[string]any{"name": ref.Name}
		if ref.Namespace != "" {
			identity["namespace"] = ref.Namespace
		}
		content = maps.Clone(content)
		content["metadata"] = identity
		objects[ref] = content
	}
	return objects
}

// Common returns the parts on which two JSON values agree, and whether there are any. It leaves out
// the values that depend on timing and event order even for a correct operator; see ignore.go.
func Common(a, b any) (any, bool) {
	switch x := a.(type) {
	case map[string]any:
		y, _ := b.(map[string]any)
		both := map[string]any{}
		for key, value := range x {
			if common, ok := Common(value, y[key]); ok && !ignoresField(key, value) {
				both[key] = common
			}
		}
		return both, len(both) > 0
	case []any:
		if conditions := check.Conditions(x); len(conditions) > 0 {
			both := commonConditions(conditions, check.Conditions(b))
			return both, len(both) > 0
		}
		y, ok := b.([]any)
		if !ok || len(x) != len(y) || ignoresList(x) {
			return nil, false
		}
		y = check.Aligned(x, y)
		both := make([]any, len(x))
		for i := range x {
			if both[i], ok = Common(x[i], y[i]); !ok {
				return nil, false
			}
		}
		return both, len(x) > 0
	case string:
		return x, a == b && !ignoresString(x)
	}
	return a, a != nil && a == b
}

// commonConditions returns the type and status of the conditions that have the same status in a and
// b. It omits the reason, which depends on timing and event order.
func commonConditions(a, b map[string]map[string]any) (both []any) {
	for _, name := range slices.Sorted(maps.Keys(a)) {
		if status := a[name]["status"]; b[name]["status"] == status {
			both = append(both, map[string]any{"type": name, "status": status})
		}
	}
	return both
}
