// Package checklint finds the checks of a scenario that cannot fail, and the inputs that its fakes ignore.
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
// A check without an expression has premises too, such as a deletion for cleansUp. It looks for those as it is evaluated, and
// names a missing one in check.Result.Lacks.
//
// An input that the fakes ignore also leaves a scenario untested, and also gives a Warning: see Analysis.Ignored.
//
// # Warnings
//
// A warning about a check or an ignored input leaves the run without a verdict. That of a stub fails only with --strict.
//
// In diff, an expression has to fit only one of the two revisions, so a check can read a field that the fix adds. These
// get a warning:
//
//   - an object that never existed, or a list that was always empty, also after filter;
//   - a label, a finalizer or a field without a schema that never existed, and a name or a label's value that selects nothing;
//   - a field whose parent or list item never existed, without a guard;
//   - a value outside an enum or the phases of a built-in kind, or one that differs from a value of the run only in case or by one letter;
//   - an eventually that passed before its objects existed or before the run began, and a check that did not apply, even
//     if it fails for that reason;
//   - a route, or another stub or answer, that nothing used. The entries of vmreplay.yaml are judged only when all of
//     the project's scenarios run.
//
// Only the fakes that run can ignore an input, so a real program in the place of a fake removes that fake's warnings. A
// field that is false, 0 or empty gets no warning, and neither does one that is only data for the component, such as a
// container's command.
package checklint
