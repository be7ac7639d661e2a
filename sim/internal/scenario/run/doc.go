// Package run holds what a run starts from and what it returns: a Simulator compiles a scenario into a LoadedScenario, a
// Runner executes the LoadedScenario's controllers, and the Result holds the trace, the checks and each OracleFailure.
//
// Package simulator implements the Simulator and makes the runs. Code that only plans or judges runs imports this package
// instead. For example, a test of package narrate builds a Result by hand, and so links no Kubernetes component.
//
// The subfolders hold the other data of a run:
//
//   - action is the model of histories: what happens to an object, and when.
//   - apifault defines what a fault does to the Kubernetes API, on simulated and on real servers.
//   - callstack reads the call stacks that a run records.
//   - capability names what a binary can do only with an optional patch.
//   - delta describes changes of the fields of an object.
//   - emulation makes Kubernetes' libraries behave as in an earlier release.
//   - kubeversion chooses that release for a suite.
//   - runtimeconfig says which built-in APIs the flag --runtime-config enables in a release.
//   - schemacache keeps client-go's parsed schema between processes.
//   - secretdata hides the data of Secrets in what vmreplay shows.
//   - setting holds the types that this package shares with the fakes and the API server.
//   - state says what the cluster holds at a moment, and how two moments differ.
//   - statetest writes runs down as text, for tests.
//   - stop ends a command's work after a signal or at a deadline.
package run
