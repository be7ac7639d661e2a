// Package racefile stores the findings of suites, and shows their runs.
//
// Each finding is a small YAML file that is the same on every machine. A search puts it into the user's cache, so that
// commands accept its ID, and on request into the package's testdata.
//
// Replay runs the schedule of a race. Its View turns the run into the timeline, the objects, the record and the result
// that the writers of sim/internal/finding/report render.
package racefile
