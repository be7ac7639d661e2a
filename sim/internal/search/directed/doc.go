// Package directed steers a search towards given lines of code: reproduce looks for the lines of a bug report, and diff for
// those of a change. Both extend the run that has come nearest, a Node, with its most promising move.
//
// A LogSearch is the search of reproduce, for a run that fails as a bug report says. It follows the report's log lines: it
// prefers the histories and schedules that log more of them, or come nearer to the next one.
//
// In a checkout that a pack knows, the search also starts from the pack's scenarios: first those that try searches, and then
// those that share the most words with the report's lines. Many of them show a bug of their own, so one that fails with the
// report's lines after a passing run has logged them too is only named in a note. A scenario that try does not search gets
// faults only if it comes nearer to the lines than the others, because its checks may assume a certain timing.
//
// If the functions that log the lines run before the user's first action, the search begins by delaying the watch events of the
// controller's start-up. That finds a controller that creates a default object, and then overwrites it from a stale cache.
//
// If no run reaches a line, the result names the condition on the shortest way to that line. A shared function may log the
// line, so the report may be about another caller.
package directed
