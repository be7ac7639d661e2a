package discover

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// maxReferenceVariants limits the result of ReferenceVariants.
const maxReferenceVariants = 6

// ReferenceVariants returns copies of the sample that each refer to a Secret or ConfigMap in one
// more field. An operator must watch what it reads, and deeply nested references are the easiest to
// forget. So the deepest fields come first, and of sibling fields only one is used.
func (s *Sample) ReferenceVariants(kind RepositoryObject) (all []*Sample) {
	spec := SpecSchema(kind, s.RepositoryObject)
	if spec == nil || s.Synthesized {
		return nil
	}
	paths := referencePaths(spec, nil)
	slices.SortStableFunc(paths, func(a, b []string) int { return cmp.Compare(len(b), len(a)) })
	given, _, _ := unstructured.NestedMap(s.RepositoryObject.Object, "spec")
	tried := map[string]bool{}
	for _, path := range paths {
		field := path[len(path)-1]
		if tried[field] || len(all) == maxReferenceVariants || hasField(given, field) {
			continue
		}
		fields, _ := synthesizer(0).minimalWithReference(spec, path, "example-"+strings.ToLower(field)).(map[string]any)
		for name, value := range given {
			// If the spec's only field is an object, it is often one of several mutually exclusive
			// options, so drop it in favor of the new field.
			if _, object := value.(map[string]any); name != path[0] && (len(given) > 1 || !object || slices.Contains(spec.Required, name)) {
				fields[name] = value
			}
		}
		if next := s.withSpec(fields); validateCustom(kind, next.RepositoryObject) == nil {
			next.ReferenceField = "spec." + strings.Join(path, ".")
			all, tried[field] = append(all, next), true
		}
	}
	return all
}

// withSpec returns a copy of the sample with another spec, and with those related objects that the
// new spec names.
func (s *Sample) withSpec(spec map[string]any) *Sample {
	next := &Sample{RepositoryObject: RepositoryObject{Unstructured: *s.DeepCopy(), Cluster: s.Cluster}, Base: s, Mode: s.Mode}
	next.RepositoryObject.Object["spec"] = spec
	for _, other := range s.Related {
		if next.RefersTo(other) {
			next.Related = append(next.Related, other)
		}
	}
	return next
}

// podFields are fields that occur only in pod specs, containers, volumes and environment sources.
var podFields = []string{"containers", "terminationMessagePolicy", "emptyDir", "resourceFieldRef"}

// referencePaths returns the paths of the fields that refer to a Secret or ConfigMap, at most one
// per object in the schema. It skips pod specs, whose references the kubelet reads.
func referencePaths(s *schema, path []string) (all [][]string) {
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
		if _, named := field.Properties["name"]; !named || !readsField.MatchString(name) || writesField.MatchString(name) {
			all = append(all, referencePaths(&field, here)...)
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
