// Package isolation decides what a controller's process gets of the user's machine, and reports what
// the process used. sim/lockstep enforces the decisions inside the process.
//
// docs/reference/limits.md#isolation describes what is isolated and what is not.
//
// # What an operator sees
//
// HOME and TMPDIR point to private folders. A goroutine that an init function has started, such as the worker of
// OpenCensus, joins the simulation when the program first talks to it. The operator cannot send signals to the user's
// processes.
//
//   - A connection before main starts is refused. A listener exists only in memory.
//   - A datagram reaches one of the operator's own sockets, or is lost. Opening a raw IP socket fails with "operation
//     not permitted".
//   - Every name gets an address in 198.18.0.0/16, and no name server is asked. /etc/resolv.conf and the canonical
//     names of Services have the domain cluster.local.
//   - The interfaces are lo, and eth0 with the address 10.0.0.2.
//
// The programs that a binding without lockstep.Main starts keep access to the user's files. They are still refused or
// cut off from the network, unless --plain-go is set. For tests without envtest, DOCKER_HOST and CONTAINER_HOST lead
// nowhere, but docker -H still works.
package isolation
