// Package oracle decides what counts as correct for an operator that has no specification.
//
// Evaluate holds a run against the five oracles, each of which has its own file. They compare its
// State with that of a reference run, in which the timeline is folded into one create for each
// object, or with the state after a restart. rules.go holds what they do not compare, and
// docs/concepts/oracles.md explains it.
//
// The package also derives the expected final state from baseline runs, and generates the checks of a
// scenario. docs/concepts/oracles.md lists what that comparison ignores.
package oracle
