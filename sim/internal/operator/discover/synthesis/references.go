package synthesis

import (
	"maps"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
)

// podFields are fields that occur only in pod specs, containers, volumes and environment sources.
var podFields = []string{"containers", "terminationMessagePolicy", "emptyDir", "resourceFieldRef"}

// ReferencePaths returns the paths of the fields that refer to a Secret or ConfigMap, at most one
// per object in the schema. It skips pod specs, whose references the kubelet reads.
func ReferencePaths(s *schema, path []string) (all [][]string) {
	for s.Items != nil && s.Items.Schema != nil {
		s = s.Items.Schema
	}
	if slices.ContainsFunc(podFields, func(field string) bool { _, has := s.Properties[field]; return has }) {
		return nil
	}
	found := false
	for _, name := range slices.Sorted(maps.Keys(s.Properties)) {
		if name == "envFrom" {
			continue
		}
		field, here := s.Properties[name], append(slices.Clone(path), name)
		if _, named := field.Properties["name"]; !named || !objects.IsInputField(name) {
			all = append(all, ReferencePaths(&field, here)...)
		} else if !found {
			all, found = append(all, here), true
		}
	}
	return all
}

// minimalWithReference returns the smallest value of a schema in which the field at path refers to
// the named object.
func (a synthesizer) minimalWithReference(s *schema, path []string, name string) any {
	if s.Items != nil && s.Items.Schema != nil {
		return []any{a.minimalWithReference(s.Items.Schema, path, name)}
	}
	fields := a.object(s)
	if len(path) > 0 {
		field := s.Properties[path[0]]
		fields[path[0]] = a.minimalWithReference(&field, path[1:], name)
		return fields
	}
	fields["name"] = name
	if _, has := s.Properties["key"]; has {
		fields["key"] = "example"
	}
	return fields
}

// SpecWithReference returns the smallest spec in which the field at one of the ReferencePaths refers to the named object.
func SpecWithReference(spec *schema, path []string, name string) map[string]any {
	fields, _ := synthesizer(0).minimalWithReference(spec, path, name).(map[string]any)
	return fields
}
