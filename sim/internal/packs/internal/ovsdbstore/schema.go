package ovsdbstore

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/internal/packs/ovn/northbound"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/expr"
)

var groupVersion = schema.FromAPIVersionAndKind(northbound.APIVersion, "").GroupVersion()

// rowsAnnotation is the annotation of a table's CRD that says how the rows exist, which decides their names.
const (
	rowsAnnotation = "ovn.vmreplay/rows"
	rowsSingle     = "single" // the table has at most one row
	rowsRoot       = "root"
	rowsOwned      = "owned" // the server removes a row to which no other row refers
)

// A tableSchema is a <table-schema> of RFC 7047.
type tableSchema struct {
	Columns map[string]struct{ Type any }
	IsRoot  bool
	MaxRows int
}

// Definitions converts a database schema of RFC 7047 to a CRD for each table. As CRDs, the tables reach every command
// and every saved finding together with the other kinds of the checkout. The Store reads them back from the API server.
func Definitions(text []byte) ([]map[string]any, error) {
	var database struct {
		Name   string
		Tables map[string]tableSchema
	}
	if err := json.Unmarshal(text, &database); err != nil {
		return nil, fmt.Errorf("expected an OVSDB schema: %w", err)
	}
	if database.Name == "" || database.Tables == nil {
		return nil, errors.New("expected an OVSDB schema, found no name or no tables")
	}
	var all []map[string]any
	for _, name := range slices.Sorted(maps.Keys(database.Tables)) {
		all = append(all, database.Tables[name].definition(database.Name, name))
	}
	return all, nil
}

func (t tableSchema) definition(database, table string) map[string]any {
	kind := kindOf(database, table)
	properties := map[string]any{}
	for name, column := range t.Columns {
		properties[fieldOf(name)] = columnSchema(column.Type)
	}
	names := map[string]any{"kind": kind, "plural": pluralOf(kind)}
	if kind == northbound.Kind {
		maps.Copy(properties, portFields)
		names["shortNames"] = northbound.Resource().ShortNames
	}
	rows := rowsOwned
	if t.MaxRows == 1 {
		rows = rowsSingle
	} else if t.IsRoot {
		rows = rowsRoot
	}
	return map[string]any{
		"apiVersion": "apiextensions.k8s.io/v1", "kind": crdKind,
		"metadata": map[string]any{"name": crdName(kind), "annotations": map[string]any{rowsAnnotation: rows, layoutAnnotation: t.layout(database, table).String()}},
		"spec": map[string]any{"group": groupVersion.Group, "scope": "Cluster", "names": names, "versions": []any{map[string]any{
			"name": groupVersion.Version, "served": true, "storage": true,
			"schema": map[string]any{"openAPIV3Schema": map[string]any{"type": "object", "properties": properties}},
		}}},
	}
}

const crdKind = "CustomResourceDefinition"

// chassisField is no column. The fake ovn-controllers write it into the object of a port.
const chassisField = "chassis"

// portFields are the fields that a port has in the model's scenarios too, where an empty one is absent.
var portFields = map[string]any{
	"externalIDs": map[string]any{"type": "object", "additionalProperties": atomSchema("string")},
	"options":     map[string]any{"type": "object", "additionalProperties": atomSchema("string")},
	chassisField:  atomSchema("string"),
}

// columnSchema converts a <type>. Every column has a default, except an optional value.
func columnSchema(columnType any) map[string]any {
	t, isObject := columnType.(map[string]any)
	if !isObject {
		t = map[string]any{"key": columnType}
	}
	atom := atomSchema(t["key"])
	switch {
	case t["value"] != nil:
		return map[string]any{"type": "object", "additionalProperties": atomSchema(t["value"]), "default": map[string]any{}}
	case t["max"] != nil && t["max"] != 1.0:
		return map[string]any{"type": "array", "items": atom, "default": []any{}}
	case t["min"] != 0.0:
		atom["default"] = map[any]any{"string": "", "integer": 0, "number": 0, "boolean": false}[atom["type"]]
	}
	return atom
}

// atomSchema converts a <base-type>. A reference becomes the name of a row.
func atomSchema(base any) map[string]any {
	if constrained, is := base.(map[string]any); is {
		base = constrained["type"]
	}
	switch base {
	case "integer", "boolean":
		return map[string]any{"type": base}
	case "real":
		return map[string]any{"type": "number"}
	}
	return map[string]any{"type": "string"}
}

// kindOf returns the kind of a table's rows. Many tables, such as Port_Group, are in both databases.
func kindOf(database, table string) string {
	if database == southboundName {
		table = "SB" + strings.TrimPrefix(table, "SB_")
	}
	return strings.ReplaceAll(table, "_", "")
}

func pluralOf(kind string) string { return expr.Plural(strings.ToLower(kind)) }

func crdName(kind string) string { return pluralOf(kind) + "." + groupVersion.Group }

// fieldOf returns a column's name in camel case.
func fieldOf(column string) string {
	switch column {
	case "external_ids":
		return "externalIDs"
	case "metadata", "kind": // every object has these fields
		return column + "Column"
	}
	words := strings.FieldsFunc(column, func(r rune) bool { return r == '_' })
	for i := 1; i < len(words); i++ {
		words[i] = strings.ToUpper(words[i][:1]) + words[i][1:]
	}
	return strings.Join(words, "")
}
