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
//
// # What differs in a real run
//
//   - The server issues its own UIDs. They replace the scenario's in owner references and other uid fields.
//   - The server enforces roles if the finding does, and calls the webhooks that the operator serves.
//   - With the setting kube-apiserver.serviceAccounts, the server rejects a pod whose ServiceAccount is missing, even
//     an initial one. It then also gives pods a token volume.
//   - With an etcd before 3.4.31 or 3.5.13, the server cannot stream lists, and an operator that asks for that falls
//     back to ordinary lists.
//   - The operator may listen on any port but the API server's. That is 443, or 10443 if a Service leads to the
//     operator's own port 443.
//   - The host's /bin, /lib, /usr/bin and /usr/lib hide the files that the operator's image has there.
package realtime
