package ovsdbstore

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	kjson "k8s.io/apimachinery/pkg/util/json"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
)

// A table is what the CRD of a table says.
type table struct {
	kind   string
	rows   string         // the value of rowsAnnotation
	fields map[string]any // the OpenAPI schema of each field
	layout string         // the value of layoutAnnotation
}

func tableOf(crd map[string]any) *table {
	return &table{
		kind:   fakekit.String(crd, "spec", "names", "kind"),
		rows:   fakekit.String(crd, "metadata", "annotations", rowsAnnotation),
		fields: fakekit.Map(fakekit.Items(crd, "spec", "versions")[0], "schema", "openAPIV3Schema", "properties"),
		layout: fakekit.String(crd, "metadata", "annotations", layoutAnnotation),
	}
}

// defaultOf returns the value of an empty column, or nil for an optional one.
func (t *table) defaultOf(field string) any { return fakekit.Field(t.fields, field, "default") }

// A reference is the UUID of another row.
type reference string

// A record is a decoded row.
type record struct {
	*table
	values     map[string]any // by field
	references []reference
	object     map[string]any // the values with their references resolved
	// name is the row's own name, or "". Otherwise key tells the row from the others of its owner.
	name, key string
}

func (t *table) decode(row Row) (*record, error) {
	r := &record{table: t, values: map[string]any{}}
	for field := range t.fields {
		if value := t.defaultOf(field); value != nil {
			r.values[field] = value
		}
	}
	for _, column := range slices.Sorted(maps.Keys(row.Columns)) {
		if err := r.decodeColumn(column, row.Columns[column]); err != nil {
			return nil, fmt.Errorf("the row %s of %s: %w", row.UUID, row.Table, err)
		}
	}
	r.identify(row)
	return r, nil
}

// decodeColumn reads ["map", [[KEY, VALUE], ...]], ["set", [ATOM, ...]], or an atom, which may stand for a set of one.
func (r *record) decodeColumn(column string, text json.RawMessage) error {
	field := fieldOf(column)
	var value any
	if err := kjson.Unmarshal(text, &value); err != nil || r.fields[field] == nil {
		return err
	}
	items := []any{value}
	tag, inner := pair(value)
	if tag == "map" || tag == "set" {
		items, _ = inner.([]any)
	}
	switch shape := fakekit.String(r.fields, field, "type"); {
	case len(items) == 0:
	case shape == "object" && tag != "map":
		return fmt.Errorf("expected a map in the column %s, found %s", column, text)
	case shape == "object":
		entries := map[string]any{}
		for _, item := range items {
			key, value := pair(item)
			entries[fmt.Sprint(key)] = r.atom(value)
		}
		r.values[field] = entries
	case shape == "array":
		for i := range items {
			items[i] = r.atom(items[i])
		}
		r.values[field] = items
	default:
		r.values[field] = r.atom(items[0])
	}
	return nil
}

func pair(value any) (first, second any) {
	if list, _ := value.([]any); len(list) == 2 {
		return list[0], list[1]
	}
	return nil, nil
}

func (r *record) atom(value any) any {
	tag, id := pair(value)
	if tag == nil {
		return value
	}
	to := reference(fmt.Sprint(id))
	r.references = append(r.references, to)
	return to
}

// resolved returns a copy of a value with names in place of references, and with sorted sets.
func resolved(value any, names map[reference]string) any {
	switch v := value.(type) {
	case reference:
		return cmp.Or(names[v], string(v))
	case map[string]any:
		entries := make(map[string]any, len(v))
		for key, entry := range v {
			entries[key] = resolved(entry, names)
		}
		return entries
	case []any:
		items := make([]any, len(v))
		for i, item := range v {
			items[i] = resolved(item, names)
		}
		slices.SortFunc(items, func(a, b any) int { return cmp.Compare(fmt.Sprint(a), fmt.Sprint(b)) })
		return items
	}
	return value
}
