// Package search has no code. Its subfolders hold the search that scenarios, suites and generated histories share.
//
//   - loop owns the queue of runs, the workers, the budget and the deadline. loop/order.go has the order of all work.
//   - faults looks for the schedules that make a scenario fail, and shrinks them.
//   - predict derives the most promising of those schedules from the run without faults.
//   - tried keeps what earlier searches have tried, for scenarios and for suites.
//   - directed steers such a search towards given lines of code, such as those that a bug report has logged.
//   - similar says what similar schedules show about a saved schedule that passes.
//   - triage receives every violation, and makes one finding of each mistake.
//   - simulate runs the loop's cases in the simulator.
//   - looptest scripts the loop's cases for tests.
//   - shard keeps the results of a search that several machines share.
//   - scenariofiles selects the author's scenario files, runs them and searches them, for run, gate and explore.
package search
