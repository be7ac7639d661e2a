// Package classify says whose race a shrunk failure is: the controller's, the test's, or undecided. It judges deadlocks itself, and
// leaves the control runs for any other failure to the kind of its faults. Review then demands the evidence of the work queues
// before a controller is blamed.
package classify
