// Package races searches the tests of an envtest suite for schedules that make them fail.
//
// Suppose that a spec creates a Deployment, waits for its status, and then reads the ConfigMap that a second controller
// creates.
//
//  1. A reference run records the operations of each test. trials.go derives from them what is worth trying, such as
//     "the controller's create of a ConfigMap is late".
//  2. Each round of the search runs all tests, and gives each its next trial (rounds.go). The spec fails.
//  3. shrink.go runs the spec without the others, and removes the faults that the failure does not need.
//  4. controls.go repeats the failure with a test that waits before it reads. The spec then passes, so the race is the test's.
//  5. cause.go names the two operations that race. The line of the read identifies the Race, so other specs that fail
//     in the same helper join it.
//
// All of that are tasks of one loop.Loop. Replay runs the schedule of a saved Race again, and others near it.
package races
