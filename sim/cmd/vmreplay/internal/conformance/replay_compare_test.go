package conformance

import (
	"cmp"
	"maps"
	"reflect"
	"slices"
	"strconv"
)

// maskedDifferences compares two documents with the masks of the API cases. Both have the simulated server's UIDs.
func maskedDifferences(path string, onReal, simulated any) []difference {
	onReal, simulated = withoutEqualMembers(onReal, simulated)
	m := &masker{managed: true, uids: map[string]string{}}
	ours := m.value(simulated)
	theirs := m.value(onReal)
	return diffValues(path, byManager(theirs), byManager(ours))
}

// withoutEqualMembers saves masking the schema of a CRD, which takes longer than the request.
func withoutEqualMembers(a, b any) (any, any) {
	x := maps.Clone(mapAt(a))
	y := maps.Clone(mapAt(b))
	if x == nil || y == nil {
		return a, b
	}
	for key := range x {
		if key != "kind" && reflect.DeepEqual(x[key], y[key]) {
			delete(x, key)
			delete(y, key)
		}
	}
	return x, y
}

// byManager turns the managedFields of an object into a map, so that a difference names its manager.
func byManager(object any) any {
	entries := map[string]any{}
	for _, entry := range listAt(object, "metadata", "managedFields") {
		name := textAt(entry, "manager") + " " + textAt(entry, "operation") + " " + textAt(entry, "apiVersion") + " " + textAt(entry, "subresource")
		entries["["+name+"]"] = entry
	}
	if len(entries) > 0 {
		mapAt(object, "metadata")["managedFields"] = entries
	}
	return object
}

// byName turns each list of a discovery document into a map, so that one missing resource is one difference.
func byName(v any) any {
	switch x := v.(type) {
	case map[string]any:
		c := make(map[string]any, len(x))
		for k, e := range x {
			c[k] = byName(e)
		}
		return c
	case []any:
		c := make(map[string]any, len(x))
		for i, e := range x {
			word, _ := e.(string)
			name := cmp.Or(word, textAt(e, "metadata", "name"), textAt(e, "name"), textAt(e, "resource"), textAt(e, "subresource"), textAt(e, "version"), strconv.Itoa(i))
			c[name] = byName(e)
		}
		return c
	}
	return v
}

// An objectPair is what the two servers show of one object. One side may be nil.
type objectPair struct {
	key             string
	real, simulated any
}

// pairItems matches the items of two lists, and reports whether those of both have the same order. keyOfReal returns the
// simulated key of a real item.
func pairItems(onReal, simulated []any, keyOfReal func(any) string) (pairs []objectPair, isSameOrder bool) {
	positions := map[string]int{}
	for i, item := range simulated {
		positions[keyOf(item)] = i
		pairs = append(pairs, objectPair{key: keyOf(item), simulated: item})
	}
	var order []int
	for _, item := range onReal {
		key := keyOfReal(item)
		i, isShared := positions[key]
		if !isShared {
			pairs = append(pairs, objectPair{key: key, real: item})
			continue
		}
		pairs[i].real = item
		if !uuid.MatchString(key) { // the real server sorts by its own UID
			order = append(order, i)
		}
	}
	return pairs, slices.IsSorted(order)
}

// without returns a copy of a document that lacks some members.
func without(document any, keys ...string) any {
	c := maps.Clone(mapAt(document))
	if c == nil {
		return document
	}
	for _, key := range keys {
		delete(c, key)
	}
	return c
}
