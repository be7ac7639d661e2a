// Package realtime makes runs in real time, on a real kube-apiserver, with operators that are ordinary programs.
//
// The world is the same as in a simulated run: its timeline, fakes, faults and checks. The engine becomes a proxy
// between the processes and the server. It names every request and watch event as usual, so the faults of a schedule
// apply, and the oracles read the trace that they are used to. This package therefore injects no fault itself. It
// shares the concurrent write and the reader of watches with suites on real envtest: see package apifault.
//
// A Cluster makes the runs. A Plane is a kube-apiserver with its etcd. A ServerAPI implements simulator.API on a Plane: it
// sends the writes of the fakes and of the timeline, and forwards the requests that the engine grants. It learns the state
// from etcd's history, because only that history orders the writes of all kinds. Each program runs in a sandbox: see
// SandboxSpec.
//
// Nothing here is deterministic. The engine's clock follows the machine's, but jumps to the next planned step once the
// cluster has converged: see Pace. The clocks of the processes and the server cannot jump.
package realtime
