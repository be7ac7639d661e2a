package ovsdbstore

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/packs/ovn/northbound"
)

// encode writes the fields of a row to its columns, in the notation of RFC 7047. It is the inverse of table.decode.
func (c *conversion) encode(r *givenRow) {
	columns := map[string]string{} // by field
	for column := range r.layout.Columns {
		columns[fieldOf(column)] = column
	}
	for _, field := range slices.Sorted(maps.Keys(r.fields)) {
		value := r.fields[field]
		isClaim := r.table.kind == northbound.Kind && field == chassisField
		empty := r.table.defaultOf(field)
		isEmpty := empty != nil && jsonobj.Equal(value, empty)
		if value == nil || isClaim || isEmpty {
			continue
		}
		if column, known := columns[field]; known {
			r.Columns[column], _ = json.Marshal(c.encodeValue(r, field, r.layout.Columns[column])) // the value has come from JSON
		} else if r.table.fields[field] != nil {
			c.reportf(r.index, field, outdatedCRD, r.table.kind)
		}
	}
}

func (c *conversion) encodeValue(r *givenRow, field string, column columnLayout) any {
	items := []any{}
	switch value := r.fields[field].(type) {
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(value)) {
			items = append(items, []any{c.encodeAtom(r, field, column.Key, key), c.encodeAtom(r, field, column.Value, value[key])})
		}
		return []any{"map", items}
	case []any:
		for _, item := range value {
			items = append(items, c.encodeAtom(r, field, column.Key, item))
		}
		return []any{"set", items}
	default:
		return c.encodeAtom(r, field, column.Key, value)
	}
}

func (c *conversion) encodeAtom(r *givenRow, field string, atom atomLayout, value any) any {
	text := fmt.Sprint(value)
	_, isText := value.(string)
	switch {
	case atom.RefTable != "":
		to := c.resolve(r, field, atom.RefTable, text)
		if to == nil {
			return []string{"uuid", text}
		}
		to.isHeld = to.isHeld || !atom.Weak
		return []string{"uuid", to.UUID}
	case atom.Type == "uuid":
		return []string{"uuid", text}
	case atom.Type == "integer" && isText: // the key of a map
		number, err := strconv.ParseInt(text, 10, 64)
		if err != nil {
			c.reportf(r.index, field, "%s: expected an integer as the key, found %q", field, text)
		}
		return number
	case atom.Type == "":
		return text
	}
	return value
}
