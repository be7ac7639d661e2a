// Package classify says whose race a shrunk failure is: the controller's, the test's, or undecided. It judges deadlocks itself, and
// leaves the control runs for any other failure to the kind of its faults.
package classify
