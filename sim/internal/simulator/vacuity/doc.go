// Package vacuity finds the checks of a scenario that cannot fail.
//
// Expressions are evaluated on untyped JSON, where a missing field is a normal state. So the check
//
//	never: deployment("default/shop").status.readyReplica > 0
//
// holds in every run. This package splits an expression into premises: the things that must exist at some time for the
// expression to mean anything. Here they are the Deployment and its field readyReplica. Each premise is itself an
// expression, which is evaluated on the trace of the finished run.
//
// A premise that the kind's schema rules out is a mistake, and fails the run: see Analysis.Mistakes. Any other premise
// that never held gives a Warning, and so does a stub that never answered: see Review.
//
// An input that the fakes ignore also leaves a scenario untested, and also gives a Warning: see Analysis.Ignored.
package vacuity
