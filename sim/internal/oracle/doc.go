// Package oracle describes what counts as correct for an operator that has no specification. docs/concepts/oracles.md
// explains all oracles.
//
// This package has what the search and the diagnosis need: the Definition of each oracle, the Pass that its plan works
// with, and the Breach that it reports. The checks themselves are in package judge, which registers the definitions.
// Only package world imports judge, so an edit to one oracle compiles two packages again, and not every importer of
// this one.
//
// Checks generates the other checks of a scenario, from what its runs without faults did.
package oracle
