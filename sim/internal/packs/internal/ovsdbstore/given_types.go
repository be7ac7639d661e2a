package ovsdbstore

import (
	"maps"
	"math"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/util/nearest"
)

// checkFields reports the fields of a row that its table lacks, and the values of a wrong type. The API server validates no
// initial object, so the database would start without them.
func (c *conversion) checkFields(r *givenRow) {
	if r.table.layout == "" { // only a CRD with a layout describes all columns
		return
	}
	for _, field := range slices.Sorted(maps.Keys(r.fields)) {
		schema := fakekit.Map(r.table.fields, field)
		switch {
		case field == "apiVersion" || field == "kind" || field == "metadata":
		case schema == nil:
			c.reportf(r.index, field, "%v", nearest.Unknown("unknown column", field, slices.Sorted(maps.Keys(r.table.fields))))
		case r.fields[field] != nil:
			c.checkType(r, field, schema, r.fields[field])
		}
	}
}

func (c *conversion) checkType(r *givenRow, field string, schema map[string]any, value any) {
	expected := fakekit.String(schema, "type")
	if !hasType(value, expected) {
		c.reportf(r.index, field, "%s: expected a value of the type %s, found %#v", field, expected, value)
		return
	}
	switch value := value.(type) {
	case []any:
		for _, item := range value {
			c.checkType(r, field, fakekit.Map(schema, "items"), item)
		}
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(value)) {
			c.checkType(r, field, fakekit.Map(schema, "additionalProperties"), value[key])
		}
	}
}

// hasType reports whether a decoded value has a type of OpenAPI.
func hasType(value any, name string) bool {
	switch value := value.(type) {
	case string:
		return name == "string"
	case bool:
		return name == "boolean"
	case int, int64:
		return name == "integer" || name == "number"
	case float64:
		isInteger := name == "integer" && value == math.Trunc(value)
		return isInteger || name == "number"
	case []any:
		return name == "array"
	case map[string]any:
		return name == "object"
	}
	return false
}
