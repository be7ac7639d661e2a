// Package world compiles scenarios and runs them. It connects the engine to the simulated API server,
// the cluster's fakes, the scenario's timeline, the stubs of external systems and the checks.
//
// For example, to run a scenario in which the user creates a Widget after 10 s, Run calls NewWorld, which
// stores the initial objects in an API server, and schedules the timeline event. The controllers then run in
// virtual time, and each of their requests becomes a step of the engine. At the end, the World evaluates the
// checks, and Run makes the further runs that the oracles need. The run.Result holds the trace and the checks.
//
// Package sim re-exports this package's API. Every exported type, field and method here is therefore
// public, and must stay compatible with earlier releases.
package simulator
