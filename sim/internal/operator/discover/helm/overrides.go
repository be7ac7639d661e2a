package helm

import (
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"helm.sh/helm/v4/pkg/chart/common"
	"helm.sh/helm/v4/pkg/chart/common/util"
	"helm.sh/helm/v4/pkg/strvals"
)

// maxCheckedValues is how many values ValuesWithoutEffect checks, at most. Each check renders the chart.
const maxCheckedValues = 64

// overrides returns a copy of the user's values, with the types that Helm reads from a file. The value named set, if
// any, is true in it unless the user has set that value.
func overrides(user map[string]any, set string) (values map[string]any, _ error) {
	text, err := json.Marshal(user)
	if err == nil {
		values, err = common.ReadValues(text)
	}
	if err != nil {
		return nil, fmt.Errorf("the chart values: %w", err)
	}
	if set == "" {
		return values, nil
	}
	switched, err := strvals.Parse(set + "=true")
	return util.MergeTables(values, switched), err
}

// ValuesWithoutEffect returns the dotted paths of the user's values without which a chart renders the same objects. It
// returns none if the chart cannot be rendered. set is as for RenderWith.
func ValuesWithoutEffect(dir, folder string, user map[string]any, set string) (idle []string) {
	values, err := overrides(user, "")
	if err != nil {
		return nil
	}
	with, err := RenderWith(dir, folder, values, set)
	if err != nil {
		return nil
	}
	paths := leafPaths(values)
	for _, path := range paths[:min(len(paths), maxCheckedValues)] {
		without, err := RenderWith(dir, folder, withoutValue(values, path), set)
		if err == nil && reflect.DeepEqual(with.Objects, without.Objects) {
			idle = append(idle, strings.Join(path, "."))
		}
	}
	return idle
}

// leafPaths returns the sorted paths of the values that hold no other values. A list is one value.
func leafPaths(values map[string]any) (all [][]string) {
	for _, name := range slices.Sorted(maps.Keys(values)) {
		group, _ := values[name].(map[string]any)
		if len(group) == 0 {
			all = append(all, []string{name})
		}
		for _, below := range leafPaths(group) {
			all = append(all, append([]string{name}, below...))
		}
	}
	return all
}

// withoutValue returns a copy of values without one of its leafPaths, and without the maps that held only that value.
func withoutValue(values map[string]any, path []string) map[string]any {
	rest := maps.Clone(values)
	delete(rest, path[0])
	if group, ok := values[path[0]].(map[string]any); ok && len(path) > 1 {
		if group = withoutValue(group, path[1:]); len(group) > 0 {
			rest[path[0]] = group
		}
	}
	return rest
}
