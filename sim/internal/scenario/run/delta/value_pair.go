package delta

import (
	"reflect"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
)

// A ValuePair holds the values that two versions of an object have at one path. A value is nil if its version lacks the field.
type ValuePair struct {
	Path          Path
	Before, After any
}

// Split returns the places at which the two values differ, in the order of their keys and indices.
//
// isEntered decides how deep those places lie. It is asked about each place that differs, and may accept only maps, absent
// values, and lists of one length. For example, with ValuePair.HasMaps, a change of one container is a change of the whole
// list of containers.
func (d ValuePair) Split(isEntered func(ValuePair) bool) (all []ValuePair) {
	if reflect.DeepEqual(d.Before, d.After) {
		return nil
	}
	if !isEntered(d) {
		return []ValuePair{d}
	}
	for _, part := range d.parts() {
		all = append(all, part.Split(isEntered)...)
	}
	return all
}

// parts pairs the items of two lists by position, and the fields of two maps by key.
func (d ValuePair) parts() (all []ValuePair) {
	for i, item := range asList(d.Before) {
		all = append(all, ValuePair{d.Path.Index(i), item, asList(d.After)[i]})
	}
	before := asMap(d.Before)
	after := asMap(d.After)
	for _, key := range jsonobj.KeysOfEither(before, after) {
		all = append(all, ValuePair{d.Path.Key(key), before[key], after[key]})
	}
	return all
}

// HasMaps reports whether both values are maps.
func (d ValuePair) HasMaps() bool { return isMap(d.Before) && isMap(d.After) }

// HasMapsOrNothing reports whether each value is a map or is absent.
func (d ValuePair) HasMapsOrNothing() bool {
	wasMapOrAbsent := isMap(d.Before) || d.Before == nil
	isMapOrAbsent := isMap(d.After) || d.After == nil
	return wasMapOrAbsent && isMapOrAbsent
}

// HasFields reports whether either value is a map that is not empty.
func (d ValuePair) HasFields() bool { return len(asMap(d.Before)) > 0 || len(asMap(d.After)) > 0 }

// HasListsOfOneLength reports whether both values are lists with the same number of items, and have at least one.
func (d ValuePair) HasListsOfOneLength() bool {
	length := len(asList(d.Before))
	return length > 0 && length == len(asList(d.After))
}

// IsBookkeeping reports whether the field is one that the API server changes with almost every write.
func (d ValuePair) IsBookkeeping() bool {
	if len(d.Path) < 2 || d.Path[0].Key != "metadata" {
		return false
	}
	key := d.Path[1].Key
	return key == "resourceVersion" || key == "generation" || key == "managedFields"
}

func isMap(v any) bool {
	_, is := v.(map[string]any)
	return is
}
