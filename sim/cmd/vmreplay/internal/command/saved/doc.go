// Package saved says what the argument of a command names: a finding, the trace of a plain run, or a path. It also words the
// error of a command that does not take such a thing, so that all commands give the same answer.
//
// # The finding of a suite
//
// run and show replay the finding as test --replay does, and have its exit code: 1 while the schedule or a similar one
// fails, 0 for advice or an accepted finding, and 2 if the test is gone. The finding of a probe gives 1 while its rule
// is broken, even if it is not saved.
//
// The timeline marks each fault and the operations that race with "!". Of a poll that repeats while nothing changes, it
// keeps the first and the last request. "held" stands for an operation that is still late when the test ends. The
// operations that race have their marks only while the test fails at the saved line. Both accesses of a data race have
// the time of the detector's report. A read from a cache takes no fault.
//
// # The path of a saved finding
//
// run ID, test --replay ID and diff --prove ID share these steps, so they give the same answer.
//
//  1. command/saved says whether an argument is the finding of a scenario, the finding of a suite, a trace or a path. The
//     command's ArgumentRule refuses a type that the command does not take.
//  2. The saved schedule runs. If it passes, similar.Try goes on with similar schedules, longer delays included, because a
//     sleep can outlast the saved delay. For a suite, races/replay/sleeps.go then holds the late operation until after each
//     longer pause. A probe has no similar schedules: probes/symptom.go looks for its symptom.
//  3. ReplayStatus.Result in search/similar turns the outcome into a result for the record.
package saved
