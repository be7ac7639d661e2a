// Package naming decides which requests and watch events are operations of a test, gives each one its point, and says
// which ones a fault may fail. Package suite uses it in the simulation and package inject on real envtest, so a saved
// schedule means the same in both.
//
// A point such as "controller: create Pod #2" has no object name, because suites draw their names at random. Its number
// counts from the start of the test, so the point survives an edit of another test. Saved races depend on these rules.
//
// Like package testbinary, this package is compiled as a part of the patched standard library. It may import only that
// library, apifault and wire.
package naming
