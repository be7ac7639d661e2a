package ovsdbstore

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"github.com/vmreplay/vmreplay/sim/cluster/standin"
	"github.com/vmreplay/vmreplay/sim/packs/ovn/northbound"
)

const southboundName = "OVN_Southbound"

// chassisAnnotation names the chassis of a node. Kube-OVN deletes a chassis that no node names.
const chassisAnnotation = "ovn.kubernetes.io/chassis"

// addInitialRows does what other programs have done when the controller first connects: ovn-northd has created the
// global row, and the agents of each node have registered its chassis.
func (s *Store) addInitialRows() error {
	s.addRow(databaseName, "NB_Global", nil)
	s.addGivenPorts()
	for i, node := range s.api.List(standin.KindNode, "") {
		name := node.Ref().Name
		encap := s.addRow(southboundName, "Encap", map[string]any{"chassis_name": name, "type": "geneve", "ip": fmt.Sprintf("198.19.%d.%d", i/250, 1+i%250)})
		s.addRow(southboundName, "Chassis", map[string]any{"name": name, "hostname": name, "encaps": []string{"uuid", encap}})
		content := standin.Edit(node.Content())
		standin.Set(content, name, "metadata", "annotations", chassisAnnotation)
		if _, err := s.api.Update(content, ""); err != nil {
			return fmt.Errorf("registering the chassis of the node %s: %w", name, err)
		}
	}
	return nil
}

// defaultSwitch is the logical switch of Kube-OVN's default subnet.
const defaultSwitch = "ovn-default"

// addGivenPorts adds the ports that the scenario starts with, as an earlier process of the controller has left them.
func (s *Store) addGivenPorts() {
	var ports []any
	for _, port := range s.api.List(northbound.Kind, "") {
		ids := map[string]any{"ls": defaultSwitch, "vendor": "kube-ovn"}
		maps.Copy(ids, standin.Map(port.Content(), "externalIDs"))
		columns := map[string]any{"name": port.Ref().Name, "external_ids": mapOf(ids), "options": mapOf(standin.Map(port.Content(), "options"))}
		ports = append(ports, []string{"uuid", s.addRow(databaseName, portTable, columns)})
	}
	if len(ports) > 0 { // the server removes a port that no switch has
		s.addRow(databaseName, "Logical_Switch", map[string]any{"name": defaultSwitch, "ports": []any{"set", ports}, "external_ids": mapOf(map[string]any{"vendor": "kube-ovn"})})
	}
}

// mapOf is the reverse of mapColumn.
func mapOf(entries map[string]any) []any {
	pairs := [][2]string{}
	for _, key := range slices.Sorted(maps.Keys(entries)) {
		pairs = append(pairs, [2]string{key, fmt.Sprint(entries[key])})
	}
	return []any{"map", pairs}
}

// addRow adds an initial row, and returns its UUID.
func (s *Store) addRow(database, table string, columns map[string]any) string {
	row := Row{Database: database, Table: table, UUID: fmt.Sprintf("00000000-0000-4000-8000-%012d", len(s.rows)+1), Columns: map[string]json.RawMessage{}}
	for name, value := range columns {
		row.Columns[name], _ = json.Marshal(value) // strings can always be encoded
	}
	s.rows[row.UUID] = row
	return row.UUID
}
