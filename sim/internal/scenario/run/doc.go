// Package run holds what a run starts from and what it returns: a Simulator compiles a scenario into a LoadedScenario, a
// Runner executes the LoadedScenario's controllers, and the Result holds the trace, the checks and each OracleFailure.
//
// Package simulator implements the Simulator and makes the runs. Code that only plans or judges runs imports this package
// instead. For example, a test of package narrate builds a Result by hand, and so links no Kubernetes component.
//
// The subfolders hold the other data of a run:
//
//   - action is the model of histories: what happens to an object, and when.
//   - delta describes changes of the fields of an object.
//   - stop ends a command's work after a signal or at a deadline.
package run
