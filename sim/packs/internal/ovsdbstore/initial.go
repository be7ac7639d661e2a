package ovsdbstore

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"github.com/vmreplay/vmreplay/sim/cluster/standin"
	"github.com/vmreplay/vmreplay/sim/internal/simulator/implemented"
	"github.com/vmreplay/vmreplay/sim/packs/ovn/northbound"
)

var _ = implemented.BySystem(System, implemented.SupportStatement{
	Component: "the OVN database",
	Group:     groupVersion.Group, ReadsOnce: true, IfCalled: true,
	Subtrees: []implemented.Subtree{{Kind: northbound.Kind, Fields: implemented.FieldSet{
		Honoured: []string{"externalIDs", "options"},
		Data:     []string{chassisField, "name"}, // the row gets the name of the object
	}}},
})

// addInitialRows adds what exists when the controller first connects: the global row of ovn-northd, and the given ports.
func (s *Store) addInitialRows() error {
	rows := append([]Row{s.newRow(databaseName, "NB_Global", nil)}, s.givenPorts()...)
	return s.commit(rows)
}

// defaultSwitch is the logical switch of Kube-OVN's default subnet.
const defaultSwitch = "ovn-default"

// givenPorts returns the ports that the scenario starts with, as an earlier process of the controller has left them.
func (s *Store) givenPorts() (rows []Row) {
	var ports []any
	for _, port := range s.api.List(northbound.Kind, "") {
		ids := map[string]any{"ls": defaultSwitch, "vendor": "kube-ovn"}
		maps.Copy(ids, standin.Map(port.Content(), "externalIDs"))
		columns := map[string]any{"name": port.Ref().Name, "external_ids": mapOf(ids), "options": mapOf(standin.Map(port.Content(), "options"))}
		row := s.newRow(databaseName, portTable, columns)
		rows, ports = append(rows, row), append(ports, []string{"uuid", row.UUID})
	}
	if len(ports) > 0 { // the server removes a port that no switch has
		rows = append(rows, s.newRow(databaseName, "Logical_Switch", map[string]any{"name": defaultSwitch, "ports": []any{"set", ports}, "external_ids": mapOf(map[string]any{"vendor": "kube-ovn"})}))
	}
	return rows
}

// mapOf returns a map in the notation of RFC 7047.
func mapOf(entries map[string]any) []any {
	pairs := [][2]string{}
	for _, key := range slices.Sorted(maps.Keys(entries)) {
		pairs = append(pairs, [2]string{key, fmt.Sprint(entries[key])})
	}
	return []any{"map", pairs}
}

// newRow returns a row that another program than the controller writes.
func (s *Store) newRow(database, table string, columns map[string]any) Row {
	s.issued++
	row := Row{Database: database, Table: table, UUID: fmt.Sprintf("00000000-0000-4000-8000-%012d", s.issued), Columns: map[string]json.RawMessage{}}
	for name, value := range columns {
		row.Columns[name], _ = json.Marshal(value) // strings can always be encoded
	}
	return row
}
