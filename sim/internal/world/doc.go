// Package world compiles scenarios and runs them. It connects the engine to the simulated API server,
// the cluster's fakes, the scenario's timeline, the stubs of external systems and the checks.
//
// Package sim re-exports this package's API. Every exported type, field and method here is therefore
// public, and must stay compatible with earlier releases.
package world
