// Package nearby holds the rule that scenarios and suites share for a saved schedule that passes.
//
// Such a pass says little about the bug. A sleep outlasts the saved delay, and a renamed request escapes its fault. So every
// replay goes on with similar schedules, longer delays included, and its result says what was tried.
//
// Try is the loop, and ReplayStatus.Result turns its answer into a verdict. Search supplies the schedules of a scenario.
// Suites supply their own, because their decision points count from the start of a test.
package nearby
