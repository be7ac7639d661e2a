package ovsdbstore

import (
	"encoding/json"
	"fmt"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/implemented"
	"github.com/vmreplay/vmreplay/sim/internal/packs/ovn/northbound"
)

var _ = implemented.BySystem(System, implemented.SupportStatement{
	Component: "the OVN database",
	Group:     groupVersion.Group, ReadsOnce: true, IfCalled: true, AllRows: true,
	CheckRows: func(crds, objects []map[string]any) []implemented.RowProblem {
		if len(crds) == 0 { // the rows are for the model's database
			return nil
		}
		return convertGiven(crds, objects, new(Store).newUUID).problems
	},
})

// addInitialRows adds what exists when the controller first connects: the global row of ovn-northd, and the scenario's
// rows. Their problems were reported when the scenario was loaded.
func (s *Store) addInitialRows() error {
	var crds, objects []map[string]any
	kinds := []string{northbound.Kind}
	for _, crd := range s.api.List(crdKind, "") {
		if fakekit.String(crd.Content(), "spec", "group") != groupVersion.Group {
			continue
		}
		crds = append(crds, crd.Content())
		if kind := tableOf(crd.Content()).kind; kind != northbound.Kind {
			kinds = append(kinds, kind)
		}
	}
	for _, kind := range kinds {
		for _, object := range s.api.List(kind, "") {
			objects = append(objects, object.Content())
		}
	}
	var rows []Row
	for _, given := range convertGiven(crds, objects, s.newUUID).rows {
		rows = append(rows, given.Row)
		s.mirror.given[reference(given.UUID)] = given.name
		if given.Database == southboundName && given.Table == chassisTable { // a node of that name needs no second chassis
			s.chassis[given.name] = chassis{given.UUID, s.nextTunnelAddress()}
		}
	}
	return s.commit(rows)
}

// newUUID returns the UUID for a row that another program than the controller writes.
func (s *Store) newUUID() string {
	s.issued++
	return fmt.Sprintf("00000000-0000-4000-8000-%012d", s.issued)
}

// newRow returns a row that another program than the controller writes.
func (s *Store) newRow(database, table string, columns map[string]any) Row {
	row := Row{Database: database, Table: table, UUID: s.newUUID(), Columns: map[string]json.RawMessage{}}
	for name, value := range columns {
		row.Columns[name], _ = json.Marshal(value) // strings can always be encoded
	}
	return row
}
