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
//   - racegate searches the tests that reach the change for races that the base does not have, for vmreplay test --base.
//   - reach searches for the cases that reach the change.
//   - specs runs the author's tests on both revisions.
//
// # What counts as a change
//
// A function has changed if it has an added or a deleted line, or if it reads a changed constant, variable, field or
// file, such as an embedded template. A deleted line counts as run if the base executes it. Comments, layout and moves
// within a package are no change. go.mod, generated code and vendored code are listed as unmapped. They may affect any
// function, as a CRD or the installation may, so diff then compares every case that it runs.
//
// A difference is attributed to the functions whose changed lines run in its example.
//
// # The project's scenarios
//
// diff first runs the project's scenarios and saved findings on both revisions, whatever --kind and --for say. A
// scenario that fails on the working tree fails the command. The exceptions are a failure that the user accepts, and one that
// the base has too and that the scenario's verdicts expect.
//
// The scenarios, their fixtures and the project's stubs come from the working tree, so the base need not have them.
// Each revision runs with its own program, CRDs, roles and other installed objects.
//
// # New and fixed findings
//
// The oracles of try judge the cases that reach the change, and by default three of those cases get ten schedules of
// faults each. A finding is new if its run executes changed code, and the base neither fails its replay nor shows the
// finding in the same search. If the base cannot tell, the finding is doubtful, unless its marked line has changed.
// Last, the base gets a short search for the bugs that the change has fixed.
//
// An operator that starts only on the base fails the command. If neither revision starts, diff asks its question, and
// has a verdict only if scenarios and specs have compared every changed function.
//
// # Saved examples
//
// --save writes each example into vmreplay/scenarios, and --save FOLDER into another folder. The scenario gets up to
// four new checks, which state what the working tree does. A history gets given.operator, and a scenario of a pack is
// copied. No file is replaced: a name that is taken gets a number. The checks are derived from the compared runs, so
// confirm a file with vmreplay diff BASE --prove FILE.
//
// An example is not saved in these cases:
//
//   - It is a spec, or a scenario of the project.
//   - The working tree fails a built-in check in it, for example with a panic.
//   - It differs only in calls, requeues, Events, a refusal, an order, a recreation, a secret or random value, the
//     number of a request that the working tree sends, or a longer time.
//
// # Limits
//
// The cases that aim at the change extend samples. A spec gets only a failed request, and a scenario only the general
// faults. A change of a file is not mapped to functions if the code computes that file's name. Git LFS files of the
// base come from the working tree or the local store. Parallel Go tests run one at a time.
//
// # Cases
//
// The cases come from these sources, in this order: the project's scenarios; its envtest specs, nearest first, which run
// even if main cannot start; the scenarios of a pack; the samples of the kinds that lead to the change; cases that aim at
// the change; and the general histories and faults of try. The base gets the guesses of the working tree. The limits
// count steps of the simulation, so they are the same on every machine, and they are lower once there is one example.
// --for, or a --budget other than the default, replaces them. A change of only documentation, comments or tests gets no
// search. A blocked kind gets a question only if it may lead to a function without an example.
//
// # The upgrade
//
// An upgrade is tested after the old operator has converged, and in other runs while that operator is still working. Both
// operators run together for nine seconds, unless the Deployment has the strategy Recreate. If a sample waits for the answer
// to a question and is not ready on the base either, the operator may be holding its work back. A hot loop, a child that is
// left behind and another end state are then doubtful. A hazard is not saved as a scenario, so only the command on its
// Replay line repeats it.
//
// # The path of a change
//
//  1. operator/coverage maps the hunks to functions and blocks on both revisions. One effect.Sheet collects the answer for
//     each function.
//  2. The project's scenarios run on both revisions, then its specs (diff/specs), then cases that diff/reach steers
//     towards the changed lines.
//  3. history/behaviour compares two runs. The sheet confirms a difference with other seeds, and shrinks its case.
package diff
