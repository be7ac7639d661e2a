// Package replay runs the schedule of a saved race again. If that passes, it runs similar schedules, because any edit of the code
// shifts times and numbers. It also follows tests that have been renamed.
package replay
