// Package generate searches for histories that break an operator without any fault. The tasks of a Campaign plan the
// histories, evaluate the oracles' results, shrink and report what fails, and name the passing histories
// that deserve a search for faults.
//
// A Tracer finds out what each field of a kind does. A FieldMap holds the result, which "vmreplay fields" prints.
//
// docs/reference/oracles.md#histories describes the method. worlds.go has the search for other states of the objects that
// the operator reads.
//
// # The map of fields
//
// Each field is tried with one value. The effect is unknown if:
//
//   - vmreplay has no usable value for the field;
//   - the field changes only something that is not compared, such as a hash;
//   - the code reads the field, but nothing changes within five minutes of virtual time, as with an hourly Job.
//
// # Limits of inputs
//
//   - For each sample, try spends at most 120 runs on finding worlds. It keeps at most 24, each of which is at most six
//     changes away from the sample. At most 160 further runs enter and undo states.
//   - A failed Job, finished work and the deletion of a Node, of a Namespace or of an object with a finalizer are not
//     undone.
//   - explore --vary supplies nothing.
//
// # Fields
//
// try edits fields one at a time where it can, because an operator that forgets to compare one field still copies it
// when another field causes an update.
//
// Each field gets good values, its zero value, and values that are valid but cannot work, such as a missing image.
// Values come from the repository's examples, the field's description, Kubernetes' types and the schema. To teach
// vmreplay a value, add an example that uses it. Labels and annotations that the operator's code reads count as fields.
// A field is reported as skipped if it has no usable value, comes after the first 5,000, or is deeper than 14 levels.
//
// # Rules for varied inputs
//
// A world is the sample together with one state of its inputs. A world that reaches new code also gets a restart, a
// deletion, edits and faults. If the operator is idle, up to 48 hours pass, so that its timers read their inputs too.
// At most six of the objects that accompany the sample are left out. Nothing is supplied under a name that is derived
// from the sample's, and a supplied object that a webhook rejects or that the operator treats as its own child gives no
// finding.
//
// An operator may rightly read an input only once, so these histories are not compared with a fresh object. They are
// judged by these rules instead:
//
//   - The operator does not panic or loop, and a restart finds no work left.
//   - The deletion of the sample finishes, and leaves nothing behind.
//   - After a change of an input is undone, the run ends like one without the change.
//   - A child comes back after it has terminated, and an object of another owner stays untouched.
//   - Finished work stays finished.
package generate
