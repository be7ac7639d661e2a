// Package stop ends a command's work in three stages, after a signal or at a deadline:
//
//  1. The context is done. No new run is planned.
//  2. Hurried becomes true. A failure that is being analysed is shrunk no further, and is reported as it is.
//  3. Aborted becomes true. Runs in progress are abandoned, and have the status run.Aborted.
//
// For example, "try --for 2m" plans no run after its deadline, stops shrinking 3 s later, and abandons runs after
// another 3 s. The later stages travel as a value of the context, so code in between passes only the context.
//
// # The limit of --for
//
// --for 0 means no limit on time. The limit of diff applies to each revision, and that of explore to each scenario.
//
// try skips the upgrade test if choosing the samples took more than a quarter of the time, because the earlier release
// has to choose its samples too.
//
// No new run starts after the limit, with these exceptions:
//
//   - The analysis of a failure may exceed the limit by 5 %, or by two seconds if that is more. Under test, it gets the Overtime.
//   - Choosing the samples gets ten seconds however short the limit is, and so does the upgrade test of diff.
//   - try always replays the user's saved findings and scenarios, because a skipped regression test would appear to pass.
//
// A finding that no time was left to shrink is doubtful if it could be a known finding, or if it has several faults and
// was not repeated. Results are examined in a fixed order, so a finished run may be ignored if an earlier one never
// started.
//
// # Signals
//
// SIGHUP ends a command at once, without its summary. After SIGKILL on Linux, the operator and the other child
// processes die too, and a started program survives only if it is not isolated and has left its process group.
//
// After Ctrl-C or SIGTERM, try, diff, reproduce, explore, run and matrix print their results so far. Other commands,
// such as gate, end without a result.
//
// Each command keeps its temporary files in a folder vmreplay-run-N in TMPDIR. If a command is killed before it can
// remove that folder, the next command removes it.
package stop
