// Package northbound fakes the OVN northbound database and the nodes' ovn-controllers, to the extent that a live migration
// needs them.
//
// Logical switch ports are stored in the simulated API server as objects of the internal kind
// LogicalSwitchPort, so expressions, fixtures and traces treat them like any other object. DB
// serves the calls of a network controller. Chassis simulates the ovn-controllers, which claim
// ports on their nodes; the kubelet's CNI ADD waits for them.
//
// The package builds on package fakekit and does not depend on any other fake component.
package northbound
