package objects

import (
	"maps"
	"regexp"
	"slices"
	"strings"
)

var (
	// readsField matches the name of a field that refers to a Secret or ConfigMap, such as
	// "tokenSecretRef".
	readsField = regexp.MustCompile(`(?i)(secret|configmap)(key)?(ref|selector|reference)?$`)
	// writesField matches the name of a field that refers to an output, such as
	// "writeConnectionSecretToRef".
	writesField = regexp.MustCompile(`(?i)^(write|publish|target|output|dest)`)
)

// A reference is a field that refers to a Secret or ConfigMap, such as tokenSecretRef: {name: token, key: value}.
type reference struct {
	field  string
	fields map[string]any
}

// referencesIn returns the references at any depth of a value.
func referencesIn(value any) (all []reference) {
	for key, inner := range FieldsIn(value) {
		fields, _ := inner.(map[string]any)
		if name, _ := fields["name"].(string); name != "" && IsInputField(key) {
			all = append(all, reference{key, fields})
		}
	}
	return all
}

func (r reference) placeholder(namespace string) RepositoryObject {
	return Placeholder(r.field, r.fields["name"].(string), namespace, r.fields)
}

// ReferencedBy returns placeholders for the Secrets and ConfigMaps that a value refers to,
// with every key that it reads.
func ReferencedBy(value any, namespace string) (all []RepositoryObject) {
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

// Placeholder returns a Secret or ConfigMap for a reference, depending on whether key
// contains "secret". The real content is unknown, so it has dummy values for the referenced key, or
// for "username" and "password".
func Placeholder(key, name, namespace string, field map[string]any) RepositoryObject {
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

// IsOutputField reports whether a field's name says that it refers to an object to write.
func IsOutputField(name string) bool { return writesField.MatchString(name) }

// WithKeysReferencedIn returns a Secret or ConfigMap with all the keys that the references to it in a spec name. It
// returns any other object as it is.
func WithKeysReferencedIn(o RepositoryObject, spec any) RepositoryObject {
	for _, r := range referencesIn(spec) {
		if placeholder := r.placeholder(o.NamespaceOrDefault()); placeholder.Ref() == o.Ref() && len(referencedKeys(r.fields)) > 0 {
			o = o.WithKeys(referencedKeys(r.fields)...)
		}
	}
	return o
}

// IsInputField reports whether a field's name says that it refers to a Secret or ConfigMap to read.
func IsInputField(name string) bool { return readsField.MatchString(name) && !IsOutputField(name) }
