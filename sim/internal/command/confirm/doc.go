// Package confirm wires up "vmreplay confirm", which replays a finding on a real kube-apiserver, or compares what the
// samples become there with the simulation.
//
// The simulated run comes first. It tells which checks fail, which kinds and fakes are used, and how long the operator
// sleeps. Package realtime then makes the same run with an ordinary build of the operator, and judge compares the two
// results.
//
// The files race*.go do the same for the finding of a suite, whose real runs races.RunReal makes. The files probe*.go
// serve the finding of a probe, for which a real run must show a symptom in place of a failure.
package confirm
