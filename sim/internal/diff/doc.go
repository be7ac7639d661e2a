// Package diff finds out what a change does to an operator that runs from its main function.
//
// Suppose that a change drops a label from a Service, and fixes a race. Only the working tree is prepared and searched. Each of its
// runs that executes changed code is repeated on the base, so the label appears as a difference. The search for differences ends
// there, because the changed function has an example. The few cases that reach the change are the leads. They get oracles and
// faults, and the base tells whether a finding is new. After the upgrade test, the leads get the same faults on the base. That finds
// the race, whose scenario passes on the working tree, so the race is listed as fixed.
//
// OperatorPair.Search has the order of the work, and limits.go its bounds.
//
// The subfolders are:
//
//   - effect answers for each changed function whether it behaves differently.
//   - approach searches for the cases that reach the change.
//   - specs runs the author's tests on both revisions.
package diff
