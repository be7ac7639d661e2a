// Package similar holds the rule that scenarios and suites share for a saved schedule that passes.
//
// Such a pass says little about the bug. A sleep outlasts the saved delay, and a renamed request escapes its fault. So every
// replay goes on with similar schedules, longer delays included, and its result says what was tried.
//
// Try is the loop, and ReplayStatus.Result turns its answer into a verdict. Search supplies the schedules of a scenario.
// Suites supply their own, because their decision points count from the start of a test.
//
// # Untested findings of suites
//
// A saved finding of a suite is untested in these cases:
//
//   - A test of its schedule is skipped, is left out by a focus such as FIt, or is gone and has no single successor.
//   - Its fault no longer applies, and no similar operation exists.
//   - Its probe cannot take its steps, for example because the test no longer has an object of that kind.
//   - Its folder lies within the command's patterns, but has no tests, needs a build tag, or is listed in realEnvtest.
//   - The binary that only its replay needs cannot be built, as for a data race without cgo.
//   - The binary reports no specs, as when vmreplay cannot edit its version of Ginkgo.
//
// An untested finding gives no verdict, unless it is accepted or was saved with build tags that the command lacks. A finding
// whose test the filters leave out fails nothing.
//
// # Similar schedules of a scenario
//
// Similar schedules follow a scenario of the user's own code that passes. Scenarios of the built-in models get none. A
// scenario counts as a saved finding if it has the key grace.
//
//   - A delay grows to 1 second, and then to 1 minute for a watch event or 30 seconds for a request. A delay of 1
//     minute or more grows to 400 seconds. The last delay is as long as the rest of the run: see longestDelay.
//   - Under informerDelays, each event of a lag and the first event of a hold get that last delay, in one run each.
//   - A saved fault also moves to up to three repetitions of its request or event, such as #2 for #1. A saved finding
//     that passes therefore costs up to six more runs for each fault.
//   - Only the bug's own check counts, besides a panic and a hot loop. That is the check in the finding's name, or
//     those that fail on the base. Another failing check gives a remark.
//   - A longer delay is judged as in a search. Deadlines extend to the grace period after the delay, which is 5 minutes
//     by default and at least the delay. Checks of exact times, and those with skipInSearch, are skipped.
//   - An eventually without lasting is not judged if the next event of the timeline comes during the delay, or before
//     its within has passed after the delay. The run is then repeated with the later events postponed. If an event
//     has no fixed time, the delay is halved until it fits, and a remark says so.
package similar
