// Package debug replays a scenario, or the finding of a suite, under Delve.
//
// It runs the scenario three times. A normal run gives the hash and shows which functions are
// reconcile functions. A rehearsal, with a build for the debugger, lists every entry of those functions
// and every response to the controller, and one of these visits becomes the stop. The last run waits at
// that visit until Delve has attached to the controller's process and has a breakpoint there.
//
// A suite reports no entries of functions. Its last run waits before the chosen operation, and Delve
// finds that operation's goroutine and return address (race.go).
//
// # Findings of suites
//
// For a stall, a data race or a test without requests, debug sets ordinary breakpoints at the racing lines and at the
// failure, so it stops each time that one of them runs.
//
// If the cause is an assertion or never returns, debug stops after the nearest operation. A name in --at belongs to the
// failing test, and a number may belong to an earlier one. The run ends at the failed assertion.
//
// debug compiles the user's module, the Go runtime and six small packages again, and takes the rest from the build cache. If
// the test does not fail at the same line without optimizations, debug keeps them, and Delve cannot show every
// variable.
package debug
