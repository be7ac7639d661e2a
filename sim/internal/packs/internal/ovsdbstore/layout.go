package ovsdbstore

import (
	"encoding/json"
	"maps"

	"github.com/vmreplay/vmreplay/sim/internal/packs/ovn/northbound"
)

// layoutAnnotation is the annotation of a table's CRD that holds its layout, as JSON.
const layoutAnnotation = "ovn.vmreplay/layout"

// A layout is what turning an object back into a row needs, beyond the OpenAPI schema.
type layout struct {
	Database, Table string
	Columns         map[string]columnLayout
}

// A columnLayout has a Value only if the column is a map.
type columnLayout struct {
	Key, Value atomLayout `json:",omitzero"`
}

// An atomLayout is a part of a <base-type> of RFC 7047. It is empty for a string.
type atomLayout struct {
	Type     string `json:",omitempty"`
	RefTable string `json:",omitempty"`
	Weak     bool   `json:",omitempty"` // the reference does not keep the other row alive
}

func (t tableSchema) layout(database, table string) *layout {
	l := &layout{Database: database, Table: table, Columns: map[string]columnLayout{}}
	for name, column := range t.Columns {
		if parts, isObject := column.Type.(map[string]any); isObject {
			l.Columns[name] = columnLayout{Key: atomLayoutOf(parts["key"]), Value: atomLayoutOf(parts["value"])}
		} else {
			l.Columns[name] = columnLayout{Key: atomLayoutOf(column.Type)}
		}
	}
	return l
}

func atomLayoutOf(base any) (a atomLayout) {
	if constrained, is := base.(map[string]any); is {
		base = constrained["type"]
		a.RefTable, _ = constrained["refTable"].(string)
		a.Weak = constrained["refType"] == "weak"
	}
	if base != "string" {
		a.Type, _ = base.(string)
	}
	return a
}

func (l *layout) String() string {
	text, _ := json.Marshal(l) // strings and booleans can always be encoded
	return string(text)
}

// basicLayouts serve the rows that the Store adds or completes, where a CRD is missing or was saved without a layout.
var basicLayouts = map[string]*layout{
	globalKind:      {Database: databaseName, Table: "NB_Global"},
	northbound.Kind: {Database: databaseName, Table: portTable, Columns: map[string]columnLayout{"name": {}, "external_ids": {}, "options": {}}},
	switchKind: {Database: databaseName, Table: "Logical_Switch", Columns: map[string]columnLayout{
		"name": {}, "external_ids": {}, "ports": {Key: atomLayout{Type: "uuid", RefTable: portTable}},
	}},
}

// readLayout returns the layout of a table, or nil if it is unknown.
func (t *table) readLayout() *layout {
	l := layout{Columns: map[string]columnLayout{}}
	if json.Unmarshal([]byte(t.layout), &l) != nil {
		return basicLayouts[t.kind]
	}
	if t.kind == northbound.Kind { // the pack needs these columns, so the server has to report a schema without them
		maps.Copy(l.Columns, basicLayouts[t.kind].Columns)
	}
	return &l
}
