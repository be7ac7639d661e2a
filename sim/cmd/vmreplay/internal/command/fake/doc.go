// Package fake implements "vmreplay fake", which writes the first version of the fakes for the functions through which an
// operator talks to its application.
//
// Suppose that a run ends with an unanswered connection to a database, and that its call stack is Reconcile,
// db.(*Client).Status, db.(*Client).send.
//
//  1. unansweredIn finds that call in the trace.
//  2. loadModule type-checks the program. It reads the declarations of all dependencies, because a fake must name their types.
//  3. Choose starts at send, and adds the functions of its package that use the same client library. It then moves
//     outward to Status, which does nothing but call send and decode the answer. Reconcile stays, because it uses the
//     cluster.
//  4. Write adds a fake of Status to db/vmreplay_fakes.go. The fake returns a value in which Healthy is true and no
//     pointer is nil.
//
// A search delays the calls of such a fake, and crashes the operator before or after them. If the function's last result
// is an error, the search also makes calls fail, before or after the fake has run. diff and the upgrade test use the fakes
// for an older revision that has none, if the signatures fit.
package fake
