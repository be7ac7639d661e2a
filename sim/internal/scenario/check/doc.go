// Package check evaluates the checks of a scenario against a run and explains failures.
//
// A Spec holds the compiled checks of a scenario, and a Monitor evaluates them during one run. The
// monitor does not poll: it evaluates a condition after each step that changed an object that the
// condition reads. Checks on requests and work queues (rate, backoff, quiet) are evaluated from the
// trace at the end.
//
// The package depends on the scenario syntax, expressions and the engine's traces. It does not
// depend on the API server or the fakes, and reads objects through expr.World.
package check
