// Package simrun holds what a run starts from and what it returns: a Simulator compiles a scenario into a Story, a
// Runner executes the Story's Subjects, and the Result holds the trace, the checks and the Violations of oracles.
//
// Package world implements the Simulator and makes the runs. Code that only plans or judges runs imports this package
// instead. For example, a test of package narrate builds a Result by hand, and so links no Kubernetes component.
//
// Package sim re-exports most types of this package. Their exported fields and methods are therefore public, and must
// stay compatible with earlier releases. That is why some operations on them are functions and not methods.
package run
