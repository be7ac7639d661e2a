// Package simulator compiles scenarios and runs them. It connects the engine to the simulated API server,
// the cluster's fakes, the scenario's timeline, the stubs of external systems and the checks.
//
// For example, to run a scenario in which the user creates a Widget after 10 s, Run calls NewWorld, which
// stores the initial objects in an API server, and schedules the timeline event. The controllers then run in
// virtual time, and each of their requests becomes a step of the engine. At the end, the SimulatedCluster
// evaluates the checks, and Run makes the further runs that the oracles need. The run.Result holds the trace and the checks.
//
// Package sim re-exports this package's API. Every exported type, field and method here is therefore
// public, and must stay compatible with earlier releases.
//
// The subfolders are:
//
//   - envtest provides fake kube-apiserver and etcd binaries for controller-runtime's envtest.
//   - implemented holds the statements of what each fake and database implements.
//   - ipam lets the fake of a CNI plug-in give pods their addresses.
//   - kubenode builds Node objects as a kubelet reports them.
//   - neighbours fakes the controllers of other programs.
//   - queuemetrics switches off the metrics of client-go's work queues.
//   - realtime makes runs in real time, on a real kube-apiserver.
//   - vacuity finds the checks of a scenario that cannot fail, and the inputs that the simulation ignores.
package simulator
