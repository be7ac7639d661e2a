// Package setting holds the types that package run shares with the simulated cluster: a Parameter with the fakes, and a Grant
// with the API server. Package run cannot hold the types, because the fakes and the API server do not depend on scenarios.
package setting

// A Parameter is a cluster parameter that a scenario can set.
type Parameter struct {
	Key     string // "scheduler.latency"
	Default string // in scenario syntax: "5ms"
	About   string // one-line description for the scenario reference
	// Pace is set if the setting is the fake's processing time per event. A real program that
	// replaces the fake gets the same latency.
	Pace bool
	// Check returns an error if a value is invalid.
	Check func(value string) error
}
