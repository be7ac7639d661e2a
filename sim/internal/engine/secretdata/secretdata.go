// Package secretdata hides the data of Secrets in the objects and requests that vmreplay shows, because output and reports
// end up in the logs and artifacts of CI. The keys stay. It never modifies its input.
package secretdata

import (
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// Kind is the kind of a Secret.
const Kind = "Secret"

// Hidden takes the place of a value.
const Hidden = "(hidden)"

// lastApplied is the annotation in which kubectl apply keeps a copy of the object.
const lastApplied = "kubectl.kubernetes.io/last-applied-configuration"

// A Hider numbers the values that each field of an object takes, so that a diff shows which key has changed. Unlike a
// hash, a number does not help to guess a password. The zero value is ready for use.
type Hider struct {
	values map[field][]any
}

type field struct {
	object engine.Ref
	path   string
}

// Content returns the content of a revision of an object. It returns nil for no revision.
func (h *Hider) Content(object engine.Ref, r engine.Revision) map[string]any {
	if r == nil {
		return nil
	}
	content := r.Content()
	isSecret := object.Kind == Kind
	if !isSecret && !embedsSecret(content) {
		return content
	}
	numbered := label(func(path string, value any) string { return h.number(field{object, path}, value) })
	return numbered.object("", content, isSecret)
}

func (h *Hider) number(f field, value any) string {
	if h.values == nil {
		h.values = map[field][]any{}
	}
	i := slices.IndexFunc(h.values[f], func(known any) bool { return reflect.DeepEqual(known, value) })
	if i < 0 {
		i = len(h.values[f])
		h.values[f] = append(h.values[f], value)
	}
	if i == 0 {
		return Hidden
	}
	return fmt.Sprintf("(hidden, value %d)", i+1)
}

// A label returns what takes the place of the value at a path. Its methods return copies in which that has happened.
type label func(path string, value any) string

// value hides the data of each Secret in v. With isSecret, v is a part of a Secret, of a list of Secrets or of a patch for one.
func (l label) value(path string, v any, isSecret bool) any {
	switch v := v.(type) {
	case map[string]any:
		return l.object(path, v, isSecret)
	case []any:
		items := make([]any, len(v))
		for i, item := range v {
			items[i] = l.value(fmt.Sprint(path, "/", i), item, isSecret)
		}
		return items
	}
	return v
}

func (l label) object(path string, o map[string]any, isSecret bool) map[string]any {
	isSecret = isSecret || o["kind"] == Kind
	out := make(map[string]any, len(o))
	for key, v := range o {
		below := path + "/" + key
		annotations, isMap := v.(map[string]any)
		switch {
		case isSecret && isDataField(key):
			out[key] = l.data(below, v)
		case key == "annotations" && isMap:
			out[key] = l.annotations(below, annotations, isSecret)
		case key == "labels":
			out[key] = v
		default:
			out[key] = l.value(below, v, isSecret)
		}
	}
	return out
}

// data hides the values of the field data or stringData. A null stays, because it removes a key in a patch.
func (l label) data(path string, v any) any {
	if v == nil {
		return nil
	}
	entries, isMap := v.(map[string]any)
	if !isMap {
		return l(path, v)
	}
	out := make(map[string]any, len(entries))
	for key, value := range entries {
		out[key] = nil
		if value != nil {
			out[key] = l(path+"/"+key, value)
		}
	}
	return out
}

func (l label) annotations(path string, all map[string]any, ofSecret bool) map[string]any {
	out := make(map[string]any, len(all))
	for key, value := range all {
		out[key] = value
		text, isText := value.(string)
		isAppliedSecret := ofSecret && key == lastApplied && isText
		if isAppliedSecret || copiesSecret(text, ofSecret) {
			out[key] = l(path+"/"+key, value)
		}
	}
	return out
}

// isDataField ignores case, because the server would only drop a misspelled field, whose values are still secret.
func isDataField(key string) bool {
	return strings.EqualFold(key, "data") || strings.EqualFold(key, "stringData")
}

func hasData(o map[string]any) bool {
	for key := range o {
		if isDataField(key) {
			return true
		}
	}
	return false
}

// copiesSecret reports whether an annotation is JSON with the data of a Secret. Other tools than kubectl keep such copies too.
func copiesSecret(text string, ofSecret bool) bool {
	if !strings.HasPrefix(strings.TrimSpace(text), "{") {
		return false
	}
	var copied map[string]any
	if json.Unmarshal([]byte(text), &copied) != nil {
		return false
	}
	isOwnData := ofSecret && hasData(copied)
	return isOwnData || embedsSecret(copied)
}

// embedsSecret reports whether a value is or contains a Secret, as a custom resource with a list of manifests may.
func embedsSecret(v any) bool {
	switch v := v.(type) {
	case map[string]any:
		if v["kind"] == Kind && hasData(v) {
			return true
		}
		for _, child := range v {
			if embedsSecret(child) {
				return true
			}
		}
	case []any:
		return slices.ContainsFunc(v, embedsSecret)
	case string:
		return strings.Contains(v, Kind) && copiesSecret(v, false)
	}
	return false
}

// Field returns the value of an object's field, at a path such as "data.password", or "" for the whole object.
func Field(object engine.Ref, path string, value any) any {
	isSecret := object.Kind == Kind
	top, _, _ := strings.Cut(strings.ReplaceAll(path, "[", "."), ".")
	isSecretPart := isDataField(top) || strings.Contains(path, lastApplied)
	switch {
	case isSecret && isSecretPart:
		return unnumbered.data(path, value)
	case isSecret && path == "metadata.annotations":
		return unnumbered.object(path, map[string]any{"annotations": value}, true)["annotations"]
	}
	return unnumbered.value(path, value, isSecret)
}
