// Package generate searches for histories that break an operator without any fault. The tasks of a Campaign plan the
// histories, evaluate the oracles' results, shrink and report what fails, and name the passing histories
// that deserve a search for faults.
//
// A Tracer finds out what each field of a kind does. A FieldMap holds the result, which "vmreplay fields" prints.
//
// docs/reference/oracles.md describes the method under "Histories". Its section "Inputs" says what must hold when an
// object that the operator reads is varied and restored, and worlds.go has the search for such states.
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
package generate
