package ovsdbstore

import (
	"fmt"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
)

// chassisAnnotation names the chassis of a node. Kube-OVN deletes a chassis that no node names.
const chassisAnnotation = "ovn.kubernetes.io/chassis"

const chassisTable = "Chassis"

// registerChassis does for each node without a chassis what the node's agents do. It returns the new rows.
//
// The Store cannot call the server, so a node that joins is registered with the next transaction. One always follows,
// because the controller creates a port for the node.
func (s *Store) registerChassis() (added []Row, _ error) {
	for _, node := range s.api.List(fakekit.KindNode, "") {
		name := node.Ref().Name
		earlier, known := s.chassis[name]
		if !known {
			earlier.address = s.nextTunnelAddress()
		}
		if _, exists := s.rows[earlier.uuid]; !exists {
			encap := s.newRow(southboundName, "Encap", map[string]any{"chassis_name": name, "type": "geneve", "ip": earlier.address})
			row := s.newRow(southboundName, chassisTable, map[string]any{"name": name, "hostname": name, "encaps": []string{"uuid", encap.UUID}})
			s.chassis[name], added = chassis{row.UUID, earlier.address}, append(added, encap, row)
		}
		if known && fakekit.String(node.Content(), "metadata", "annotations", chassisAnnotation) != "" {
			continue
		}
		content := fakekit.Edit(node.Content())
		fakekit.Set(content, name, "metadata", "annotations", chassisAnnotation)
		if _, err := s.api.Update(content, ""); err != nil {
			return nil, fmt.Errorf("registering the chassis of the node %s: %w", name, err)
		}
	}
	return added, s.commit(added)
}

func (s *Store) nextTunnelAddress() string {
	return fmt.Sprintf("198.19.%d.%d", len(s.chassis)/250, 1+len(s.chassis)%250)
}

// A chassis is the latest registration of a node.
type chassis struct{ uuid, address string }
