// Package setting holds the type that the fakes and a Simulator share. Package simrun cannot hold the type, because
// the fakes do not depend on scenarios.
package setting

// A Setting is a cluster parameter that a scenario can set.
type Setting struct {
	Key     string // "scheduler.latency"
	Default string // in scenario syntax: "5ms"
	About   string // one-line description for the scenario reference
	// Pace is set if the setting is the fake's processing time per event. A real program that
	// replaces the fake gets the same latency.
	Pace bool
	// Check returns an error if a value is invalid.
	Check func(value string) error
}
