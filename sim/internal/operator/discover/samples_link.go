package discover

import (
	"maps"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
)

// linkSamples adds the samples of other kinds that a sample names to its related objects, such as
// the Cluster of a Backup, so that they are created first. In a synthesized sample it first sets
// the fields that are named after a kind, such as "stage", "clusterName" or "clusterRef", to that
// kind's sample.
func linkSamples(samples []Sample, crds []objects.RepositoryObject) {
	done := map[*Sample]bool{}
	var visit func(s *Sample)
	visit = func(s *Sample) {
		if done[s] {
			return
		}
		done[s] = true
		if !s.Synthesized {
			for i := range samples {
				if other := &samples[i]; !other.Synthesized && s.dependsOn(other) && !s.groupHasKind(other, samples) {
					visit(other)
					s.addRelated(other)
				}
			}
			for i := range s.alternatives {
				visit(&s.alternatives[i])
			}
			return
		}
		next := Sample{RepositoryObject: objects.RepositoryObject{Unstructured: *s.DeepCopy(), From: s.From, Cluster: s.Cluster}, Synthesized: true, Related: slices.Clone(s.Related)}
		next.setReferences(next.RepositoryObject.Object["spec"], func(kind string) *Sample {
			i := slices.IndexFunc(samples, func(other Sample) bool {
				return strings.EqualFold(other.GetKind(), kind) && !s.groupHasKind(&other, samples)
			})
			if i < 0 || &samples[i] == s {
				return nil
			}
			visit(&samples[i])
			return &samples[i]
		})
		if d, custom := objects.CRDFor(crds, s.RepositoryObject); custom && objects.ValidateCustom(d, next.RepositoryObject) == nil {
			*s = next
		}
	}
	for i := range samples {
		visit(&samples[i])
	}
}

// dependsOn reports whether s names another sample. Samples of different kinds often share a name such as "sample",
// which a spec may repeat for any reason. Such a name counts only in a field that is named after the other kind, as
// keeperClusterRef is.
func (s *Sample) dependsOn(other *Sample) bool {
	if other.GetName() != s.GetName() {
		return s.RefersTo(other.RepositoryObject)
	}
	return other.GetKind() != s.GetKind() && slices.ContainsFunc(mentionsIn("", s.RepositoryObject.Object["spec"], nil), func(m mention) bool {
		return m.value == other.GetName() && (m.siblings["kind"] == other.GetKind() || strings.Contains(strings.ToLower(m.path), strings.ToLower(other.GetKind())))
	})
}

// groupHasKind reports whether other belongs to another API group than s, although the group of s has a kind of
// the same name. An operator that is migrating to a new group has every kind twice, and a sample must refer to the
// kind in its own group.
func (s *Sample) groupHasKind(other *Sample, samples []Sample) bool {
	own := s.GroupVersionKind().GroupKind()
	own.Kind = other.GetKind()
	return other.GroupVersionKind().GroupKind() != own && slices.ContainsFunc(samples, func(o Sample) bool { return o.GroupVersionKind().GroupKind() == own })
}

// setReferences points each reference in a value, such as clusterRef, to the sample that sampleOf returns for its
// kind. It adds those samples to the related objects.
func (s *Sample) setReferences(value any, sampleOf func(kind string) *Sample) {
	fields, ok := value.(map[string]any)
	if list, isList := value.([]any); isList {
		for _, item := range list {
			s.setReferences(item, sampleOf)
		}
	}
	if !ok {
		return
	}
	if kind, _ := fields["kind"].(string); kind != "" && fields["name"] != nil {
		if other := sampleOf(kind); other != nil && s.addRelated(other) {
			fields["name"] = other.GetName()
		}
		return
	}
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		inner := fields[name]
		other := sampleOf(strings.TrimSuffix(strings.TrimSuffix(name, "Name"), "Ref"))
		object, _ := inner.(map[string]any)
		_, isText := inner.(string)
		switch {
		case other == nil || !isText && object["name"] == nil || !s.addRelated(other):
			s.setReferences(inner, sampleOf)
		case isText:
			fields[name] = other.GetName()
		default:
			object["name"] = other.GetName()
		}
	}
}

// addRelated adds another sample and its related objects to s.Related, and reports whether it could. Two
// namespaced samples must be in the same namespace. If s has no namespace, it takes that of the other sample.
func (s *Sample) addRelated(other *Sample) bool {
	if !s.Cluster && !other.Cluster {
		if s.GetNamespace() != "" && s.NamespaceOrDefault() != other.NamespaceOrDefault() {
			return false
		}
		s.SetNamespace(other.NamespaceOrDefault())
	}
	for _, o := range append(slices.Clone(other.Related), other.RepositoryObject) {
		if o.Ref() != s.RepositoryObject.Ref() && !objects.Contains(s.Related, &o) {
			s.Related = append(s.Related, o)
		}
	}
	return true
}
