// Package callstack reads the call stacks that a run records.
//
// The operator's process reports where its code makes a request, logs a line or panics. Each frame crosses the
// process boundary as one string, and fields such as engine.Exchange.Callers keep that form:
//
//	internal/controller/widget.go:88 (*Reconciler).ensure.func1
//
// Code that needs a part of such a string calls Parse, and never splits the string itself. Here the Frame has the
// File "internal/controller/widget.go", the Line 88 and the Function "(*Reconciler).ensure.func1". That function
// is a closure, and its Declaration is "(*Reconciler).ensure".
package callstack
