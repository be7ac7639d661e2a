package northbound

import (
	"encoding/json"
	"fmt"

	"github.com/vmreplay/vmreplay/sim/cluster/standin"
)

const southboundName = "OVN_Southbound"

// chassisAnnotation names the chassis of a node. Kube-OVN deletes a chassis that no node names.
const chassisAnnotation = "ovn.kubernetes.io/chassis"

// addInitialRows does what other programs have done when the controller first connects: ovn-northd has created the
// global row, and the agents of each node have registered its chassis.
func (s *Store) addInitialRows() error {
	s.addRow(databaseName, "NB_Global", nil)
	for i, node := range s.db.api.List(standin.KindNode, "") {
		name := node.Ref().Name
		encap := s.addRow(southboundName, "Encap", map[string]any{"chassis_name": name, "type": "geneve", "ip": fmt.Sprintf("198.19.%d.%d", i/250, 1+i%250)})
		s.addRow(southboundName, "Chassis", map[string]any{"name": name, "hostname": name, "encaps": []string{"uuid", encap}})
		content := standin.Edit(node.Content())
		standin.Set(content, name, "metadata", "annotations", chassisAnnotation)
		if _, err := s.db.api.Update(content, ""); err != nil {
			return fmt.Errorf("registering the chassis of the node %s: %w", name, err)
		}
	}
	return nil
}

// addRow adds an initial row, and returns its UUID.
func (s *Store) addRow(database, table string, columns map[string]any) string {
	row := StoredRow{Database: database, Table: table, UUID: fmt.Sprintf("00000000-0000-4000-8000-%012d", len(s.rows)+1), Columns: map[string]json.RawMessage{}}
	for name, value := range columns {
		row.Columns[name], _ = json.Marshal(value) // strings can always be encoded
	}
	s.rows[row.UUID] = row
	return row.UUID
}
