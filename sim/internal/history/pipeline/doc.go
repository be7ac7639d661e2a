// Package strategy has the task with which each command starts the loop.
//
// Search goes for breadth, because try does not know what it is looking for: every scenario gets its sweep before any
// gets 30 schedules, and 30 before any gets 200. Guided goes for depth, because reproduce has a bug report: if the
// history "delete the Gear" logs the first two of three reported lines, Guided injects faults into that history before it
// runs others. Tracing only edits fields.
//
// Varied is the strategy of explore --vary. It starts from a scenario that the user wrote, and so needs no discovery and no
// pipeline, but it has the same histories and the same finding.Set.
package pipeline
