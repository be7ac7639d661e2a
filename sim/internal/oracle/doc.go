// Package oracle describes what counts as correct for an operator that has no specification. docs/concepts/oracles.md
// explains all oracles.
//
// This package has what the search and the diagnosis need: the Definition of each oracle, the Pass that its plan works
// with, and the Breach that it reports. The checks themselves are in package judge, which registers the definitions.
// Package sim imports judge for that effect, and no code calls it directly. An edit to one oracle therefore compiles
// nothing else again, and repeats only the tests that import judge themselves.
//
// Checks generates the other checks of a scenario, from what its runs without faults did.
package oracle
