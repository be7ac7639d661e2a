// Package checkout runs scenarios against a controller in its own source tree, optionally with a series of patches, and
// reports which patch fixes which scenario.
//
// The tree is never modified. A Subject compiles the package's test binary with `go test -c
// -overlay`. The overlay adds lockstep as a package of the tree's own module, puts the binding (a
// test file that builds the controller) into the controller's package, and replaces patched files
// with patched copies. So the tree keeps its dependency versions, build flags and vendor directory.
// Each patch set gives one binary, which serves runs as a child process and stays in the user's
// cache until an input changes.
//
// The overlay also patches the Go runtime to make runs deterministic (see package goruntime), and
// instruments the tree's own module to record the functions, branches and statements that run (see
// Traced). sim/internal/build does all of that.
//
// The package defines no flags and prints only to the writers that it is given.
package checkout
