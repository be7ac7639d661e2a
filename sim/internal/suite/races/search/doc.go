// Package search searches the tests of suites for schedules that make them fail. All its work consists of tasks of one loop.Loop.
//
//   - reference.go makes the reference run, and search.go the rounds. rounds.go deals those, and order.go divides them among the kinds of fault.
//   - plan.go counts the planned and the tried trials, and sequels.go lets the planner of requests learn from the rounds.
//   - change_plan.go limits a search to the plan of a change, and says whether that plan has run.
//   - repeat.go lets the rounds of a few short tests share processes.
//   - backlog.go takes each failure through the packages shrink, classify and cause.
//   - recall.go continues earlier searches from their memory, and recall_races.go replays their races.
//   - probe_search.go runs the probes, which package probes chooses and judges.
//   - goal.go and slow.go serve the search for a reported failure. Only that search may make an operation slower than a test's limit.
package search
