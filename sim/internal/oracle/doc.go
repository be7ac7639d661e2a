// Package oracle decides what counts as correct for an operator that has no specification. It derives
// the expected final state from baseline runs, and generates the checks of a scenario.
//
// docs/discovery.md lists what the comparison of final states ignores.
package oracle
