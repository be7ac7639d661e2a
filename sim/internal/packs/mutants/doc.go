// Package mutants tests whether the search finds bugs that it was not designed for. It plants small bugs in the migration
// controller (variant wake) and the VM controller (variant level), and searches for each.
//
// A mutant replaces one piece of a controller's source. A build overlay compiles all mutants into
// one vmreplay binary, where an environment variable enables one of them; the sources in the
// checkout do not change. The text to replace must occur exactly once, so the tests fail when the
// list falls behind the code.
//
// Plain `go test` searches for a sample of the mutants. `make night` searches for all.
package mutants
