// Package races searches the tests of a simulated test binary for schedules that make them fail.
//
// Suppose that a spec creates a Deployment, waits for its status, and then reads the ConfigMap that a second controller
// creates.
//
//  1. A reference run records the operations of each test. trials.go derives from them what is worth trying, such as
//     "the controller's create of a ConfigMap is late".
//  2. Each round of the search gives each test its next trial (rounds.go). Later rounds leave out the tests that have none
//     left (shortlist.go). The spec fails.
//  3. shrink_specs.go runs the spec without the others, and shrink.go removes the faults that the failure does not need.
//  4. verdict.go repeats the failure with a test that waits before it reads. The spec then passes, so the race is the test's.
//  5. cause.go names the two operations that race. The line of the read identifies the Race, so other specs that fail
//     in the same helper join it.
//
// Other rounds stall goroutines instead of requests, and need no cluster. The files stall_*.go have their limits, trials,
// rounds and control runs. The files clock_*.go do the same for faults of the clock, and round_kinds.go divides the rounds
// among the three kinds. The test binary carries out the stalls and sets the clock: see package guest.
//
// Probes have a share of their own beside the rounds (probe_*.go). Package probes chooses and judges them.
//
// The rounds of a few short tests share processes (repeat.go).
//
// Only the search for a reported timeout may make one operation slower than the test's limit: see slow.go.
//
// All of that are tasks of one loop.Loop. Replay runs the schedule of a saved Race again, and others near it. RunReal
// runs a schedule on real envtest.
//
// These rules keep the search from raising false alarms:
//
//   - BeforeSuite, AfterSuite, envtest's own requests, discovery and Leases get no fault.
//   - Only a write within a reconcile from a work queue can fail. The test's requests never do, even if the test calls Reconcile.
//   - A delay is 300 ms, or slightly more than the test's polling interval, and at most about 30% of the test's shortest
//     Eventually. Between two writes of the test, the delays add up to less than two thirds of that limit. A test that does
//     not wait with Gomega is taken to have a limit of 3 seconds.
//   - The rounds and the shrinker may save time in ways that a test can observe, for example with pauses in a hot loop. Every
//     other run does without, including one that confirms the shrunk failure (shortcuts.go).
//   - A failure that still has more than eight faults after shrinking is excused.
//
// Shrinking shortens each delay to within a third of the shortest that suffices. A spec that needs several earlier steps of
// its Ordered container keeps them all.
package races
