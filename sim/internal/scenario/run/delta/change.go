package delta

import (
	"reflect"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
)

// A FieldChange sets or removes the value at a path. Changes share their values with each other and with
// the sample: copy a value before modifying it.
type FieldChange struct {
	Path   Path
	Value  any
	Remove bool
	// With are the changes to other fields that enable this one, or that the schema requires next
	// to it. They have no With or Objects of their own.
	With []FieldChange
	// Objects are the manifests of what Value and With refer to, except what the sample refers to
	// as well. Those of namespaced kinds are in the sample's namespace.
	Objects []map[string]any
}

// Apply returns a copy of an object with the changes made in order, each after its With. It creates
// missing parents. An index beyond the end of a list appends an item.
func Apply(object map[string]any, changes ...FieldChange) map[string]any {
	return asMap(jsonobj.Clone(ApplyShared(object, changes...)))
}

// ApplyShared is like Apply, but the result shares its unchanged parts with object.
func ApplyShared(object map[string]any, changes ...FieldChange) map[string]any {
	for _, c := range changes {
		object = ApplyShared(object, c.With...)
		if _, has := c.Path.Get(object); len(c.Path) > 0 && (has || !c.Remove) {
			object = asMap(c.write(object, c.Path))
		}
	}
	return object
}

// write returns a shallow copy of parent with the change made at the relative path rest.
func (c *FieldChange) write(parent any, rest Path) any {
	if len(rest) == 0 {
		return c.Value
	}
	s, remove := rest[0], c.Remove && len(rest) == 1
	if !s.Item {
		out := jsonobj.WithKey(asMap(parent), s.Key, c.write(asMap(parent)[s.Key], rest[1:]))
		if remove {
			delete(out, s.Key)
		}
		return out
	}
	list := slices.Clone(asList(parent))
	switch {
	case s.Index >= len(list):
		return append(list, c.write(nil, rest[1:]))
	case remove:
		return slices.Delete(list, s.Index, s.Index+1)
	}
	list[s.Index] = c.write(list[s.Index], rest[1:])
	return list
}

// Conflict reports whether one of two changes, or of their With, overwrites a part of the other.
// Changes that do not conflict can be made together, if the result is valid.
func Conflict(a, b FieldChange) bool {
	for _, x := range append(slices.Clip(a.With), a) {
		for _, y := range append(slices.Clip(b.With), b) {
			same := len(x.Path) == len(y.Path) && x.Remove == y.Remove && reflect.DeepEqual(x.Value, y.Value)
			if (x.Path.HasPrefix(y.Path) || y.Path.HasPrefix(x.Path)) && !same {
				return true
			}
		}
	}
	return false
}

// MergePatch returns the JSON merge patch (RFC 7386) that turns from into to.
func MergePatch(from, to map[string]any) map[string]any {
	patch := map[string]any{}
	for key := range from {
		if _, kept := to[key]; !kept {
			patch[key] = nil
		}
	}
	for key, value := range to {
		switch old := from[key]; {
		case reflect.DeepEqual(old, value):
		case asMap(old) != nil && asMap(value) != nil:
			patch[key] = MergePatch(asMap(old), asMap(value))
		default:
			patch[key] = jsonobj.Clone(value)
		}
	}
	return patch
}
