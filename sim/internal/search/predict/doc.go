// Package predict derives from a scenario's run without faults the few schedules that are most likely to fail.
//
// A fault matters only if it changes what a read returns, or which write wins. So a trial aims at one order of two operations,
// and all operations at the same source lines share one trial. There are five types, which take turns:
//
//   - Two actions of the user lead to writes of one object. The first action is moved so close to the second that their
//     reconciles overlap: see actions.go.
//   - A watch event is held until a later reconcile has written its object, or an object that a check reads.
//   - A read fails.
//   - A write fails, in a reconcile that writes an object which a check reads.
//   - The clean-up after a deletion is disturbed, by a restart or by a create that arrives after it: see deletions.go.
//
// No run records what a lister reads, so a reconcile that writes an object is taken to have read it. The broader phases of
// package faults guard against what that misses. Package suite/races/kinds/request predicts for the tests of a suite, whose
// runs do record their reads.
package predict
