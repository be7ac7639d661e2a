// Package simulator compiles scenarios and runs them. It connects the engine to the simulated API server,
// the cluster's fakes, the scenario's timeline, the stubs of external systems and the checks.
//
// For example, to run a scenario in which the user creates a Widget after 10 s, Run calls NewWorld, which
// stores the initial objects in an API server, and schedules the timeline event. The controllers then run in
// virtual time, and each of their requests becomes a step of the engine. At the end, the SimulatedCluster
// evaluates the checks, and Run makes the further runs that the oracles need. The run.Result holds the trace and the checks.
//
// The subfolders are:
//
//   - polling pauses a controller between the equal turns of a polling loop.
//   - realtime makes runs in real time, on a real kube-apiserver.
//   - stubs answers for the external systems, applications and webhooks that a scenario declares.
//
// # Limits of one run
//
// A run that exceeds one of these limits is stopped, and fails the check hot-loop:
//
//   - 20,000 steps, or 60 for each second of virtual time if that is more;
//   - 300 equal requests within one second, but 900 for a get, and 3,000 for a create with generateName;
//   - 64 MiB of written objects, as JSON;
//   - 500,000 log lines and queue operations, or 100,000 within one second.
//
// A run with many objects needs many steps, so each distinct request or event raises the limit on steps by three, up to
// tenfold. This does not apply if more than 300 objects were replaced within a second of their creation, which
// indicates a loop. While try is choosing a sample, the limit starts at 5,000 steps, and exceeding a limit is only a
// warning.
//
// # Redis stubs
//
// A Redis stub answers HELLO, PING and the other connection commands itself. It accepts RESP3, but sends a map as an
// array and pushes no invalidations. MULTI and EXEC need a route, such as {redis: "*"}. The commands between them run
// at EXEC, which returns their replies unless its route has an answer. If EXEC fails, none of them runs. A route
// without an answer tells CLUSTER SLOTS and CLUSTER SHARDS that the server is no cluster.
package simulator
