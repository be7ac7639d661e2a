// Package render writes what a command tells the user: the results of a search for a terminal, as Markdown and as SARIF,
// and the notices and questions on the way there. Every command prints a finding through this package.
//
// Suppose that an operator creates a second Pod when the watch event for its first Pod is late. The other packages under
// finding turn that failing run into the parts of a Description:
//   - cause compares the run with a passing one, and yields the ID and the line that creates the Pod (Source).
//   - narrate writes an Account, which supplies the Title ("Widget a gets one Pod too many"), the Trigger
//     ("the operator sees the new Pod a-x7k2p 5 s late"), the Effect and the Cause.
//   - consequence finds out whether a wrong state corrects itself (Lasts), and what the failure does to the users of the
//     operator (Consequence).
//   - ids holds the frozen computation of the ID. Package scenario indexes the findings by that ID, so that
//     "vmreplay run ID" works (Replay).
//
// A SearchSummary holds the findings of one scenario, and a Summary ranks and numbers those of a whole command.
// Texts may come from the code under test, so each renderer escapes them for its format.
//
// While a command works, its stages pass each Notice to a Log, and a Screen shows it.
//
// # The estimate of a search of suites
//
// The line "not tried" gives the share of the planned trials that has not run. Without a new finding, "next" names the
// limit that should cover all trials, unless that would take too long. A search always begins with its first round, so
// that limit includes the rounds that have run.
//
//   - After --for or Ctrl-C, the estimate has rounds and time. The pace includes the run without faults and the
//     analyses.
//   - After --budget, it has only rounds and a value for --budget, so that two searches have the same output.
//   - Several suites take turns, so the estimate is that of the suite that needs the most.
//   - With shards, only the merged report has a share and an estimate.
package render
