// Package strategy decides the order of the work in a pipeline.
//
// Rounds goes for breadth, because try does not know what it is looking for: every scenario gets 30 schedules before any
// gets 200. Guided goes for depth, because reproduce has a bug report: if the history "delete the Gear" logs the first
// two of three reported lines, Guided injects faults into that history before it runs others.
//
// A new strategy is a type that implements pipeline.Strategy. A command passes it to Pipeline.Run.
package strategy
