package values

import (
	"maps"
	"reflect"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

// identityFields are the fields in which the items of a list must differ.
var identityFields = []string{"name", "port", "containerPort", "mountPath", "topologyKey", "ip"}

// resized returns Field.Grow and Field.Shrink. first is the field's first value.
func (g *generator) resized(s *site, first any) (grow, shrink *delta.FieldChange) {
	start := first
	if s.present {
		start = s.value
	}
	if asList(start) == nil && (asMap(start) == nil || s.node.values == nil) {
		return nil, nil
	}
	for _, larger := range g.larger(s, start) {
		if grow = g.change(s, larger, false); grow != nil {
			break
		}
	}
	if list := asList(start); len(list) > 0 {
		shrink = g.change(s, slices.Clip(list[:len(list)-1]), false)
	} else if keys := sortedKeys(asMap(start)); len(keys) > 0 {
		smaller := maps.Clone(asMap(start))
		delete(smaller, keys[len(keys)-1])
		shrink = g.change(s, smaller, false)
	}
	return grow, shrink
}

// larger returns versions of a list or map with one more entry.
func (g *generator) larger(s *site, start any) (all []any) {
	list := asList(start)
	for _, c := range g.candidatesOf(s) {
		for _, item := range asList(c.value) {
			if !collides(list, item) {
				all = append(all, append(slices.Clip(list), item))
			}
		}
		for _, key := range sortedKeys(asMap(c.value)) {
			if asMap(start)[key] == nil {
				all = append(all, jsonobj.WithKey(asMap(start), key, asMap(c.value)[key]))
			}
		}
	}
	// A renamed copy of an item works where the operator needs more than the required fields.
	if len(list) > 0 && s.shape == nil && asString(asMap(list[0])["name"]) != "" {
		twin := jsonobj.WithKey(asMap(list[0]), "name", g.names.uniqueName(s, variants))
		if !collides(list, twin) {
			all = slices.Insert(all, 0, any(append(slices.Clip(list), twin)))
		}
	}
	return all[:min(len(all), maxEntries)]
}

// collides reports whether an item is in a list, or shares its name or port with one that is.
func collides(list []any, item any) bool {
	return contains(list, item) || slices.ContainsFunc(list, func(other any) bool {
		return slices.ContainsFunc(identityFields, func(name string) bool {
			return asMap(item)[name] != nil && reflect.DeepEqual(asMap(item)[name], asMap(other)[name])
		})
	})
}
