// Package explain says why a test has failed, from one recorded run: which request the API server refused, what the test read
// last, who wrote that object, and what became of the work queue keys that have to do with it. The histories of the keys are
// those of package check, which explains failed scenarios with them.
//
//   - repeat makes the recorded run and the control runs.
//   - overview groups the failures of a command by their FailureCause, and fits them on a screen.
package explain
