package workload

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
)

type schema = apiextensionsv1.JSONSchemaProps

// An edit is a change that a user might make to a spec.
type edit struct {
	name  string // the name of the changed field: field itself, or one nested in it
	field string // the top-level field of the spec
	value any    // the new value of field
}

// String names the field that changes.
func (e edit) String() string {
	if e.name == e.field {
		return "spec." + e.field
	}
	return e.name + " under spec." + e.field
}

// maxEdits is how many fields of a kind get a scenario.
const maxEdits = 5

// edits returns typical changes to a sample, in this order: one more replica, a newer image or version,
// a larger volume, another value of each enum, and a toggled pause switch.
func edits(crd, sample discover.Object) (all []edit) {
	spec := discover.SpecSchema(crd, sample)
	if spec == nil {
		return nil
	}
	given, _, _ := unstructured.NestedMap(sample.Object, "spec")
	all = topLevelEdits(spec, given, scaleUp)
	if len(all) == 0 {
		all = nestedEdit(spec, given, func(name string, value any) any { return scaleUp(name, nil, value) })
	}
	all = slices.Concat(all, nestedEdit(spec, given, nextVersion), nestedEdit(spec, given, doubleStorage),
		topLevelEdits(spec, given, otherEnumValue), topLevelEdits(spec, given, togglePause))
	seen := map[string]bool{}
	all = slices.DeleteFunc(all, func(e edit) bool { // drop duplicates: a version field may also be an enum
		duplicate := seen[e.name]
		seen[e.name] = true
		return duplicate
	})
	return all[:min(len(all), maxEdits)]
}

// topLevelEdits returns an edit for each mutable top-level field of the schema for which change returns
// a new value. change gets the sample's value, or else the default.
func topLevelEdits(spec *schema, given map[string]any, change func(name string, field *schema, value any) any) (all []edit) {
	for _, name := range slices.Sorted(maps.Keys(spec.Properties)) {
		field := spec.Properties[name]
		value := given[name]
		if value == nil && field.Default != nil && json.Unmarshal(field.Default.Raw, &value) != nil {
			continue
		}
		if next := change(name, &field, value); next != nil && !immutable(spec, name) {
			all = append(all, edit{name, name, next})
		}
	}
	return all
}

// nestedEdit returns an edit for the first mutable field of the sample, at any depth, for which change
// returns a new value.
func nestedEdit(spec *schema, given map[string]any, change func(name string, value any) any) []edit {
	for _, field := range slices.Sorted(maps.Keys(given)) {
		if next, name := changeFirst(map[string]any{field: given[field]}, change); next != nil && !immutable(spec, field) {
			return []edit{{name, field, next.(map[string]any)[field]}}
		}
	}
	return nil
}

// changeFirst returns a copy of value in which the first field for which change returns a new value is
// changed, and the name of that field. It returns nil if there is no such field.
func changeFirst(value any, change func(name string, value any) any) (changed any, field string) {
	switch v := value.(type) {
	case map[string]any:
		for _, name := range slices.Sorted(maps.Keys(v)) {
			next, field := change(name, v[name]), name
			if next == nil {
				next, field = changeFirst(v[name], change)
			}
			if next != nil {
				all := maps.Clone(v)
				all[name] = next
				return all, field
			}
		}
	case []any:
		for i := range v {
			if next, field := changeFirst(v[i], change); next != nil {
				all := slices.Clone(v)
				all[i] = next
				return all, field
			}
		}
	}
	return nil, ""
}

// immutable reports whether a validation rule compares a top-level field with its old value.
func immutable(spec *schema, name string) bool {
	for _, rule := range spec.Properties[name].XValidations {
		if strings.Contains(rule.Rule, "oldSelf") {
			return true
		}
	}
	return slices.ContainsFunc(spec.XValidations, func(rule apiextensionsv1.ValidationRule) bool {
		return strings.Contains(rule.Rule, "oldSelf."+name)
	})
}
