// Package races holds the values of the search of suites: a Schedule, the Race that it shows, and the SuiteReport. Its subfolders
// are the stages of that search.
//
// Suppose that a spec creates a Deployment, waits for its status, and then reads the ConfigMap that a second controller
// creates.
//
//  1. Package search makes a reference run, which records the operations of each test. Each kind of fault predicts from them which
//     lines can race, and plans a trial for each such aim in one test, such as "the controller's create of a ConfigMap is late".
//  2. Each round of the search gives each test its next trials. The spec fails.
//  3. Package shrink runs the spec without the others, and removes the faults that the failure does not need.
//  4. Package classify repeats the failure with a test that waits before it reads. The spec then passes, so the race is the test's.
//  5. Package cause names the two operations that race. The line of the read identifies the Race, so other specs that fail
//     in the same helper join it.
//  6. Later, package replay runs the saved schedule again, and others near it. Package realrun runs it on real envtest.
//
// The stages share these packages:
//
//   - kinds has the interface of a kind of fault, and one subfolder for each kind, with its trials, control runs, wording and
//     similar schedules.
//   - analysis starts every run, within a bound, and holds a failure while it passes through steps 3 to 5.
//   - planning has what the kinds need to plan their rounds.
//   - memory keeps what a search has tried and found, for the next one.
//   - symptom turns a data race, a hot loop or the finding of a probe into a failure, so that the stages need no special case.
//   - runquery answers questions about runs that have ended.
//
// These rules keep the search from raising false alarms:
//
//   - BeforeSuite, AfterSuite, envtest's own requests, discovery and Leases get no fault. Only a controller, or a
//     goroutine that the set-up starts at its very end, may start late.
//   - Only a write within a reconcile from a work queue can fail. The test's requests never do, even if the test calls Reconcile.
//   - A delay is 300 ms, or slightly more than the test's polling interval, and at most about 30% of the test's shortest
//     Eventually. Between two writes of the test, the delays add up to less than two thirds of that limit. A test that does
//     not wait with Gomega is taken to have a limit of 3 seconds.
//   - The rounds and the shrinker may save time in ways that a test can observe, for example with pauses in a hot loop. Every
//     other run does without, including one that confirms the shrunk failure.
//   - A failure that still has more than eight faults after shrinking is excused.
//
// Shrinking shortens the longest delay to within a third of the shortest that suffices. A spec that needs several earlier steps of
// its Ordered container keeps them all.
package races
