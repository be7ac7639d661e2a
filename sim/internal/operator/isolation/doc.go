// Package isolation decides what a controller's process gets of the user's machine, and reports what
// the process used. The agent enforces the decisions inside the process.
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
// # What a started program sees
//
// An isolated program has the operator's files, with the pod's mounts and image, and its writes go to the same private
// copies. It has no network, and cannot reach the user's processes, sockets or devices.
//
// A binding without lockstep.Main and its programs share private copies too. The binding keeps the user's variables and
// network, and no file is hidden from it. Without the patched runtime, nothing of it is isolated.
package isolation
