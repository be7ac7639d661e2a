package discover

import (
	"cmp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/synthesis"
)

// maxReferenceVariants limits the result of ReferenceVariants.
const maxReferenceVariants = 6

// ReferenceVariants returns copies of the sample that each refer to a Secret or ConfigMap in one
// more field. An operator must watch what it reads, and deeply nested references are the easiest to
// forget. So the deepest fields come first, and of sibling fields only one is used.
func (s *Sample) ReferenceVariants(kind objects.RepositoryObject) (all []*Sample) {
	spec := objects.SpecSchema(kind, s.RepositoryObject)
	if spec == nil || s.Synthesized {
		return nil
	}
	paths := synthesis.ReferencePaths(spec, nil)
	slices.SortStableFunc(paths, func(a, b []string) int { return cmp.Compare(len(b), len(a)) })
	given, _, _ := unstructured.NestedMap(s.RepositoryObject.Object, "spec")
	tried := map[string]bool{}
	for _, path := range paths {
		field := path[len(path)-1]
		if tried[field] || len(all) == maxReferenceVariants || hasField(given, field) {
			continue
		}
		fields := synthesis.SpecWithReference(spec, path, "example-"+strings.ToLower(field))
		for name, value := range given {
			// If the spec's only field is an object, it is often one of several mutually exclusive
			// options, so drop it in favor of the new field.
			if _, object := value.(map[string]any); name != path[0] && (len(given) > 1 || !object || slices.Contains(spec.Required, name)) {
				fields[name] = value
			}
		}
		if next := s.withSpec(fields); objects.ValidateCustom(kind, next.RepositoryObject) == nil {
			next.ReferenceField = "spec." + strings.Join(path, ".")
			all, tried[field] = append(all, next), true
		}
	}
	return all
}

// withSpec returns a copy of the sample with another spec, and with those related objects that the
// new spec names.
func (s *Sample) withSpec(spec map[string]any) *Sample {
	next := &Sample{RepositoryObject: objects.RepositoryObject{Unstructured: *s.DeepCopy(), Cluster: s.Cluster}, Base: s, Mode: s.Mode}
	next.RepositoryObject.Object["spec"] = spec
	for _, other := range s.Related {
		if next.RefersTo(other) {
			next.Related = append(next.Related, other)
		}
	}
	return next
}

// hasField reports whether a value has the named field at any depth.
func hasField(value any, field string) bool {
	for name, inner := range objects.FieldsIn(value) {
		if name == field && inner != nil {
			return true
		}
	}
	return false
}
