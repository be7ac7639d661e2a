// Package oracle decides what counts as correct for an operator that has no specification.
//
// Evaluate holds a run against the five oracles, each of which has its own file. They compare its
// State with that of a reference run, in which the timeline is folded into one create for each
// object, or with the state after a restart. Package state makes the comparison, and
// docs/concepts/oracles.md explains it.
//
// To add an oracle, declare a value of the type oracle in a new file, and list it in oracles. If scenarios are to
// name it, add its keyword in story/check too.
//
// The package also generates the checks of a scenario from what its reference runs did.
package oracle
