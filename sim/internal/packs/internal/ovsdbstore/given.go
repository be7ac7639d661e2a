package ovsdbstore

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/implemented"
	"github.com/vmreplay/vmreplay/sim/internal/packs/ovn/northbound"
)

const (
	globalKind = "NBGlobal"
	switchKind = "LogicalSwitch"
	// defaultSwitch is the logical switch of Kube-OVN's default subnet.
	defaultSwitch = "ovn-default"
	// implied is the index of a row that the scenario does not list.
	implied = -1
)

// A givenRow is a row with which the database starts.
type givenRow struct {
	Row
	table  *table
	layout *layout
	index  int    // among the scenario's objects
	name   string // of the object
	fields map[string]any
	isHeld bool // another row has a strong reference to this one
}

// A conversion turns the objects of a scenario into rows.
type conversion struct {
	tables   map[string]*table // by kind
	newUUID  func() string
	rows     []*givenRow
	byName   map[string]map[string]*givenRow // by kind, and then by name
	problems []implemented.RowProblem
}

// convertGiven converts the objects of the tables that the CRDs define.
func convertGiven(crds, objects []map[string]any, newUUID func() string) *conversion {
	c := &conversion{tables: map[string]*table{}, newUUID: newUUID, byName: map[string]map[string]*givenRow{}}
	for _, crd := range crds {
		t := tableOf(crd)
		c.tables[t.kind] = t
	}
	c.add(implied, globalKind, singleName, map[string]any{})
	for i, object := range objects {
		c.add(i, fakekit.String(object, "kind"), fakekit.String(object, "metadata", "name"), maps.Clone(object))
	}
	for _, r := range c.rows {
		c.checkFields(r)
	}
	c.completePorts()
	for _, r := range c.rows {
		c.completeName(r)
		c.encode(r)
	}
	for _, r := range c.rows {
		if r.table.rows == rowsOwned && !r.isHeld {
			c.reportf(r.index, "kind", "expected another row under given that holds the %s %s, found none: the server would delete the row, so name it in a column of its owner", r.table.kind, r.name)
		}
	}
	return c
}

func (c *conversion) reportf(index int, field, format string, args ...any) {
	if index != implied {
		c.problems = append(c.problems, implemented.RowProblem{Object: index, Field: field, Message: fmt.Sprintf(format, args...)})
	}
}

// add adds a row, or replaces the fields of the row with that name.
func (c *conversion) add(index int, kind, name string, fields map[string]any) {
	if r := c.byName[kind][name]; r != nil {
		r.index = index
		r.fields = fields
		return
	}
	t := cmp.Or(c.tables[kind], &table{kind: kind})
	l := t.readLayout()
	if l == nil {
		c.reportf(index, "kind", outdatedCRD, kind)
		return
	}
	row := Row{Database: l.Database, Table: l.Table, UUID: c.newUUID(), Columns: map[string]json.RawMessage{}}
	r := &givenRow{Row: row, table: t, layout: l, index: index, name: name, fields: fields}
	if c.byName[kind] == nil {
		c.byName[kind] = map[string]*givenRow{}
	}
	c.byName[kind][name] = r
	c.rows = append(c.rows, r)
}

const outdatedCRD = "expected a CRD of %s that describes its columns, found none: run vmreplay init again to save the current CRDs"

// completePorts makes the ports look as an earlier process of the controller has left them. A port that no switch has
// goes to the default switch, because the server would delete the port.
func (c *conversion) completePorts() {
	switchOf := map[any]string{}
	for _, name := range c.names(switchKind) {
		for _, port := range portsOf(c.byName[switchKind][name]) {
			switchOf[port] = name
		}
	}
	var loose []any
	for _, name := range c.names(northbound.Kind) {
		port := c.byName[northbound.Kind][name]
		ids := map[string]any{"ls": cmp.Or(switchOf[name], defaultSwitch), "vendor": "kube-ovn"}
		maps.Copy(ids, fakekit.Map(port.fields, "externalIDs"))
		port.fields["externalIDs"] = ids
		port.fields["name"] = name
		if port.fields["options"] == nil {
			port.fields["options"] = map[string]any{}
		}
		if switchOf[name] == "" {
			loose = append(loose, name)
		}
	}
	if len(loose) == 0 {
		return
	}
	if c.byName[switchKind][defaultSwitch] == nil {
		c.add(implied, switchKind, defaultSwitch, map[string]any{"name": defaultSwitch, "externalIDs": map[string]any{"vendor": "kube-ovn"}})
	}
	home := c.byName[switchKind][defaultSwitch]
	home.fields["ports"] = slices.Concat(portsOf(home), loose)
}

func portsOf(logicalSwitch *givenRow) []any {
	ports, _ := logicalSwitch.fields["ports"].([]any)
	return ports
}

// names returns the sorted names of a kind's rows.
func (c *conversion) names(kind string) []string { return slices.Sorted(maps.Keys(c.byName[kind])) }

// completeName fills in a mandatory name. The object must have the name that the mirror derives from the row, or checks
// would look at a copy that never changes.
func (c *conversion) completeName(r *givenRow) {
	derived := r.name
	switch {
	case r.table.rows == rowsSingle:
		derived = singleName
	case r.table.defaultOf("name") != nil:
		name := cmp.Or(fakekit.String(r.fields, "name"), r.name)
		r.fields["name"] = name
		derived = objectName(name)
	}
	if derived != r.name {
		c.reportf(r.index, "metadata.name", "expected the metadata.name %q, by which checks find this row, found %q", derived, r.name)
	}
}

// resolve returns the row to which a field of another row refers, or nil.
func (c *conversion) resolve(from *givenRow, field, table, name string) *givenRow {
	kind := kindOf(from.Database, table)
	to := c.byName[kind][name]
	if to == nil {
		valid := cmp.Or(strings.Join(c.names(kind), ", "), "there is none")
		c.reportf(from.index, field, "%s: expected a row of the kind %s under given (%s), found %q", field, kind, valid, name)
	}
	return to
}
