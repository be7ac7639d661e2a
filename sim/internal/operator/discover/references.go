package discover

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/engine"
)

var (
	// readsField matches the name of a field that refers to a Secret or ConfigMap, such as
	// "tokenSecretRef".
	readsField = regexp.MustCompile(`(?i)(secret|configmap)(key)?(ref|selector|reference)?$`)
	// writesField matches the name of a field that refers to an output, such as
	// "writeConnectionSecretToRef".
	writesField = regexp.MustCompile(`(?i)^(write|publish|target|output|dest)`)
)

// AddMissingReferences synthesizes the Secrets and ConfigMaps that specs refer to and adds them to
// Related: users have these objects, but repositories rarely publish them. exists reports whether
// the cluster has an object already, notFound whether the operator looked for it without success.
// It returns the added objects.
func (s *Sample) AddMissingReferences(specs []any, exists, notFound func(engine.Ref) bool) (added []RepositoryObject) {
	for _, o := range append(referencedObjects(specs, s.NamespaceOrDefault()), s.referencesNotFound(specs, notFound)...) {
		if !exists(o.Ref()) && !containsObject(s.Related, &o) && !containsObject(added, &o) && !s.omits(&o) {
			o.Guess = &Accompaniment{Text: o.Ref().String(), Why: "which the " + s.GetKind() + " refers to"}
			added = append(added, o)
		}
	}
	s.Related = slices.Concat(s.Related, added)
	return added
}

// referencesNotFound returns placeholders for the Secrets and ConfigMaps that any string field
// names and that the operator did not find. An operator stops at the first missing object, so other
// fields with the same name count too, if that name contains "secret" or "configmap".
func (s *Sample) referencesNotFound(specs any, notFound func(engine.Ref) bool) (all []RepositoryObject) {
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
				o, namesKind := placeholderObject(kind, v, s.NamespaceOrDefault(), nil), strings.Contains(strings.ToLower(field), strings.ToLower(kind))
				if v != "" && (notFound(o.Ref()) || namesKind && fields[field]) && !containsObject(all, &o) {
					all, fields[field] = append(all, o), true
				}
			}
		}
	}
	visit("", specs)
	visit("", specs) // a second pass covers the fields that came before the first match
	return all
}

// A reference is a field that refers to a Secret or ConfigMap, such as tokenSecretRef: {name: token, key: value}.
type reference struct {
	field  string
	fields map[string]any
}

// referencesIn returns the references at any depth of a value.
func referencesIn(value any) (all []reference) {
	for key, inner := range fieldsIn(value) {
		fields, _ := inner.(map[string]any)
		if name, _ := fields["name"].(string); name != "" && readsField.MatchString(key) && !writesField.MatchString(key) {
			all = append(all, reference{key, fields})
		}
	}
	return all
}

func (r reference) placeholder(namespace string) RepositoryObject {
	return placeholderObject(r.field, r.fields["name"].(string), namespace, r.fields)
}

// referencedObjects returns placeholders for the Secrets and ConfigMaps that a value refers to,
// with every key that it reads.
func referencedObjects(value any, namespace string) (all []RepositoryObject) {
	for _, r := range referencesIn(value) {
		o := r.placeholder(namespace)
		if i := slices.IndexFunc(all, func(known RepositoryObject) bool { return known.Ref() == o.Ref() }); i >= 0 {
			all[i] = all[i].WithData(o.Data())
		} else {
			all = append(all, o)
		}
	}
	return all
}

// placeholderObject returns a Secret or ConfigMap for a reference, depending on whether key
// contains "secret". The real content is unknown, so it has dummy values for the referenced key, or
// for "username" and "password".
func placeholderObject(key, name, namespace string, field map[string]any) RepositoryObject {
	o := RepositoryObject{}
	o.SetUnstructuredContent(map[string]any{"apiVersion": "v1", "kind": "ConfigMap", "data": map[string]any{}})
	if strings.Contains(strings.ToLower(key), "secret") {
		o.SetKind("Secret")
	}
	keys := []string{"username", "password"}
	if named := referencedKeys(field); len(named) > 0 {
		keys = named
	}
	o = o.WithKeys(keys...)
	o.SetName(name)
	o.SetNamespace(namespace)
	if other, _ := field["namespace"].(string); other != "" {
		o.SetNamespace(other)
	}
	return o
}

// keyField matches the name of a field that holds a key of a Secret or ConfigMap, such as "key", "keyPath"
// or "passwordKey".
var keyField = regexp.MustCompile(`^key(Path|Name)?$|[a-z]Key$`)

// referencedKeys returns the valid keys that a reference names.
func referencedKeys(reference map[string]any) (keys []string) {
	for name, value := range reference {
		if key, _ := value.(string); keyField.MatchString(name) && IsDataKey(key) {
			keys = append(keys, key)
		}
	}
	return keys
}

// RefersTo reports whether o names another object, anywhere in its spec or as "namespace/name" in
// an annotation. A user may create such an object after o.
func (o *RepositoryObject) RefersTo(other RepositoryObject) bool {
	isSource := slices.Contains(slices.Collect(maps.Values(o.GetAnnotations())), other.NamespaceOrDefault()+"/"+other.GetName())
	return isSource || other.GetKind() != "Namespace" && mentions(o.Object["spec"], other.GetName())
}

// mentions reports whether a name occurs as a string in a value. A map key counts only if it has a dash or a dot,
// and so cannot be the name of a field. Otherwise every spec would refer to an object that is called "name".
func mentions(value any, name string) bool {
	switch v := value.(type) {
	case []any:
		return slices.ContainsFunc(v, func(item any) bool { return mentions(item, name) })
	case map[string]any:
		_, isKey := v[name]
		return isKey && strings.ContainsAny(name, "-.") || mentions(slices.Collect(maps.Values(v)), name)
	}
	return value == name
}
