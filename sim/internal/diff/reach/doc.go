// Package reach searches for the cases that reach a change, and that show what the change does.
//
// Suppose that a change drops "|| old.Port != wanted.Port" from a condition below "if app.Spec.TLS != nil".
//
//  1. The run of the sample leaves the way to the change at the outer condition. That fork is a lead.
//  2. The condition's clues name spec.tls, so the best move of the lead creates the sample with that field.
//  3. This trial reaches the change, and both revisions behave alike. The trial is a lead for variations.
//  4. The clues of the changed line name a port, so the best move edits spec.tls.port. The sheet finds the difference.
//
// The search follows a blocking condition back through variables, parameters and calls. What the condition reads decides the move:
//
//   - A field, label or annotation is set, also to the constants of the code, or removed.
//   - Another object is supplied, edited or deleted, or gets a status.
//   - A flag, feature gate or variable gets another value in both revisions.
//   - For a deletion timestamp, or two versions of an object, the sample is deleted or edited.
//   - For an error, the request fails with the class of error that the code tests.
//
// Each moves_*.go file proposes one family of moves. Clues and names only order the moves: the sheet alone judges a case.
package reach
