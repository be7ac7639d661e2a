// Package directed steers a search towards given lines of code: reproduce looks for the lines of a bug report, and diff for
// those of a change. Both extend the run that has come nearest, a Node, with its most promising move.
//
// A LogSearch is the search of reproduce, for a run that fails as a bug report says. It follows the report's log lines: it
// prefers the histories and schedules that log more of them, or come nearer to the next one. docs/guides/reproduce.md
// describes the method.
package directed
