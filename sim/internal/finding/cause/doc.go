// Package cause explains a failing run by comparing it with a reference run of the same scenario, which
// is usually the run without faults.
//
// Suppose that a controller lists Pods in its cache, and creates one with a generated name if it finds
// none. A fault delays the watch event for the new Pod, so the next reconcile creates another. The package
// describes this failure at three levels:
//   - A WriteDifference is the first write that only one of the runs makes, and what the controller's cache
//     lacked at that point: here "create Pod, number 2", without knowing "a Pod". It needs only the API
//     traffic.
//   - A Cause adds the failed check and, where that helps, the state of the affected work queue key. Its ID
//     groups failing runs, so every fault that leads to the second Pod in this way gives one finding.
//   - A Diagnosis also uses call stacks and the path of instrumented code. Its Mistake names what one
//     change of the code would fix: here the class "duplicates", the creating function and the kind Pod.
//     Its Mark is the source line to show.
//
// An Analyzer computes the first two from one comparison, the Divergence. Diagnose starts from the same comparison, and
// follows it into the code. Analyzer.Locate lists further Suspects to look at, which needs no traced branches, and so also
// serves the built-in controllers.
//
// # Several programs
//
// If a run has several real programs, Analyzer.Blamed first chooses the one at fault, and all three levels then treat the
// others like fakes. That is the program that panics, loops or is denied; else the one whose write is the first to make the
// runs end differently; else the one that violates the check, suffers the fault, or last writes the checked object.
//
// # Marks
//
// The passing run creates a fresh object with the same final spec, omits a fault, or restarts the operator. The mark is:
//   - the condition that skips the code which would set the field, or write or delete the object. If the condition reads a
//     field of Spec or Status that only one object has, the mark also gives the value;
//   - the statement that sets a wrong value, or else the request that writes it;
//   - the creation of the object, if the reconciler has no code that updates or deletes it;
//   - the return statement to which an error can be followed back, if every reconcile ends with that error;
//   - the return statement or the block that requeues a key without back-off;
//   - the function that sets up the watches, if the reconciler is not called after the change; or
//   - the request that fails, is repeated or is one too many, or the last place that its error reaches.
//
// If none of these is observed, the mark is a write of the object or the last line that ran, and its Act says so. A mark
// quotes a log line only if the marked reconciler has logged it as an error, and no passing run has.
//
// # Mistakes
//
// A mistake is identified by:
//   - the message and the function, for a panic;
//   - the ServiceAccount and the resource, for a denied request;
//   - the function, the verb and the kind, for a surplus write;
//   - the function that requeues the key, for a retry without back-off;
//   - the function and the condition that lead past the write, for a skipped write or a dropped error;
//   - the reconciler or the function that sets up its watches, for a missed event;
//   - the function and the kind, for a wrong field or a write that has no code; and
//   - the type of the difference and the kinds involved, for any other violation of an oracle.
//
// The ID therefore survives moved lines, renamed objects and other seeds. It changes if the function is renamed or moved
// to another package, or if the condition is edited. Users' baseline files store the IDs of causes and mistakes, so the
// rules and the texts from which those IDs are computed must not change.
//
// # Limits
//
//   - One mistake gives two IDs if it shows in two ways or at two conditions. Two mistakes share an ID if they lead to
//     the same condition, or make the same field of the same object wrong.
//   - If the API server rejects a request, the mark is where the operator gets that error, and not where it has built
//     the wrong value. An error that a function keeps in a variable is not followed beyond that function.
//   - Code that no run has reached is read without type information. A call counts as a write of a Deployment if its
//     argument is declared as one, so a write through an unstructured object or an interface may be missed. Files that a
//     patch changes are not read.
//   - Failures in generated files and in other modules are identified only by their call stacks.
//   - The path through the code does not say which object a reconcile is for. Only the mark of a check with an expression keeps to
//     the reconciles of one key, and only with a traced queue. Keys that are reconciled without a request between them share a path.
package cause
