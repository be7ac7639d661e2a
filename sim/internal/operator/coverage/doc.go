// Package coverage measures how much of an operator's reconcile code ran, finds the conditions that guard the rest, and
// says which code a change touches. A Codebase is the operator's source code; a BlockSet holds the blocks of it that ran.
//
// Reconcile code is the code that a call graph reaches from a Reconcile method, or from a function that
// drains a work queue. The graph is an estimate, because dependencies are not loaded: a reference to a
// function counts as a call, and a call of an interface's method may run any of the program's
// implementations.
//
// ReadChange maps the difference between two revisions to functions, and to the blocks that runs report. It reads only
// source code, so it also works for an operator whose main function cannot start.
//
// # Limits
//
//   - The total counts the statements that a reconciler can reach according to an approximate call graph. With --kind,
//     it leaves out controllers that never ran.
//   - Dependencies, generated files, cgo files and package initialization are not counted. Neither is a process that
//     panics or exits.
package coverage
