// Package ovncheckout lets vmreplay run Kube-OVN's whole controller from a checkout, with nothing written. It contains no
// Kube-OVN code.
//
// # What the pack adds
//
// The databases are libovsdb's in-memory server with the checkout's schemas, and their rows survive a restart of the
// controller. A search takes them away for 10 s.
//
//   - Each node has a chassis. A node that joins gets its chassis with the controller's next transaction.
//   - The fake kube-ovn-cni gives pods their addresses, and writes a pod's node into the pod's IP objects.
//   - Schemaless CRDs exist for NetworkAttachmentDefinition and the policies of --enable-anp, unless the checkout
//     installs its own.
//   - The scenarios start after 20 s, when the controller has found KubeVirt. Each also checks that no write loop
//     remains and that failing keys back off.
//   - --kind tests other kinds than Subnet with the repository's samples, and leaves out the scenarios.
//
// diff also compares the scenarios that come near the change, without further faults. run and gate use all of the
// pack's scenarios, until init saves the three searched ones as the project's own. stolen-lease is left out, because it
// only demonstrates the check leaderOnly and fails with every variant.
//
// A search of a pack's scenario, as with run live-migration --for 2m, injects no faults into the first 20 s, because
// the scenario's deadlines assume a controller that has started. first-start, leftover-rows and the user's own scenarios are
// searched from the beginning.
//
// # Upstream fixes
//
// bugs.go names the upstream fix that a scenario guards. state-of-the-previous-migration also guards 0ae88bbf6. If 1533681d7
// has a fix, its scenarios pass there, and fail without it. database-away also fails there if the outage lasts 170 s instead
// of two minutes.
//
// # Addresses of pods
//
// With the fake kube-ovn-cni, a pod without hostNetwork stays Pending until the controller has annotated it with
// ip_address and routed. Like the CNI server, the fake polls every second for 20 s, and the kubelet retries 10 s later.
// status.podIPs then has the controller's addresses, with IPv4 first. The scenario pod-without-address shows this.
//
// A pod also waits for each Multus attachment whose plug-in or IPAM is Kube-OVN, and does not start while a
// NetworkAttachmentDefinition is missing. If its default network belongs to another plug-in, the kubelet chooses the
// address.
//
// # Rows
//
// UUIDs are random, so objects are named after the content of their rows, which makes two runs comparable:
//
//   - A row with a mandatory name has that name, with _ for /. The only row of a table such as NB_Global is global.
//   - Any other row is named after the row that owns it and its mandatory strings and integers, as in the HAChassis
//     bfd@shop:node-a:100. A change of such a column replaces the object, so find these rows through a reference or a
//     list.
//   - Rows that would share a name get ~2, ~3 and so on, in the order of their content.
//
// The tables are saved as CRDs of the group ovn.vmreplay. For the rows that a scenario gives:
//
//   - A reference is the metadata.name of another row under given. A mandatory name defaults to metadata.name, and a
//     row without one, such as an ACL, keeps the scenario's name.
//   - A port that no given switch lists goes to ovn-default. A given SBChassis with the name of a node is that node's
//     chassis.
//   - A reference to a missing row is an error with its line. So is a row that the server would delete because nothing
//     holds it, such as an ACL outside any port group or switch.
//   - The names of columns and the types of values are checked, but not the enumerations of the schema.
//
// With both databases, a port's chassis tells the fake ovn which node has claimed the port.
//
// # Evidence for the known bugs
//
// The bugs of pod-informer-behind, retries-a-deleted-migration and hotplug-move are in handleAddOrUpdateVMIMigration.
// hotplug-move passes if that handler treats Pending like Scheduling, and retries while the target pod is missing. In
// subnet-provider-changed, handleAddOrUpdateSubnet returns early.
//
// In groups-after-cancel, reconcileRouteSubnets has moved the port, and handleDeletePod does not move it back. The IP
// object also keeps the target node. The result does not depend on the seed or the latencies, and only a restart or a
// new label on the node repairs it.
//
// In eip-keeps-its-address, patchOvnEipStatus reads a stale cache. The address is lost with three seeds whenever watch
// events are slower than requests. It is kept if they are faster, or if that function reads from the API server.
package ovncheckout
