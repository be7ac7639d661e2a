package discover

import (
	"maps"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
)

// AddMissingReferences synthesizes the Secrets and ConfigMaps that specs refer to and adds them to
// Related: users have these objects, but repositories rarely publish them. exists reports whether
// the cluster has an object already, notFound whether the operator looked for it without success.
// It returns the added objects.
func (s *Sample) AddMissingReferences(specs []any, exists, notFound func(engine.Ref) bool) (added []objects.RepositoryObject) {
	for _, o := range append(objects.ReferencedBy(specs, s.NamespaceOrDefault()), s.referencesNotFound(specs, notFound)...) {
		if !exists(o.Ref()) && !objects.Contains(s.Related, &o) && !objects.Contains(added, &o) && !s.omits(&o) {
			o.Guess = &objects.Accompaniment{Text: o.Ref().String(), Why: "which the " + s.GetKind() + " refers to"}
			added = append(added, o)
		}
	}
	s.Related = slices.Concat(s.Related, added)
	return added
}

// referencesNotFound returns placeholders for the Secrets and ConfigMaps that any string field
// names and that the operator did not find. An operator stops at the first missing object, so other
// fields with the same name count too, if that name contains "secret" or "configmap".
func (s *Sample) referencesNotFound(specs any, notFound func(engine.Ref) bool) (all []objects.RepositoryObject) {
	fields := map[string]bool{}
	var visit func(field string, value any)
	visit = func(field string, value any) {
		switch v := value.(type) {
		case map[string]any:
			for _, key := range slices.Sorted(maps.Keys(v)) {
				visit(key, v[key])
			}
		case []any:
			for _, inner := range v {
				visit(field, inner)
			}
		case string:
			for _, kind := range []string{"Secret", "ConfigMap"} {
				o, namesKind := objects.Placeholder(kind, v, s.NamespaceOrDefault(), nil), strings.Contains(strings.ToLower(field), strings.ToLower(kind))
				if v != "" && (notFound(o.Ref()) || namesKind && fields[field]) && !objects.Contains(all, &o) {
					all, fields[field] = append(all, o), true
				}
			}
		}
	}
	visit("", specs)
	visit("", specs) // a second pass covers the fields that came before the first match
	return all
}

// WithReferencedKeys returns a Secret or ConfigMap with all the keys that the sample's references to it name. It
// returns any other object as it is.
func (s *Sample) WithReferencedKeys(o objects.RepositoryObject) objects.RepositoryObject {
	return objects.WithKeysReferencedIn(o, s.RepositoryObject.Object["spec"])
}
