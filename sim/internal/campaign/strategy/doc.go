// Package strategy decides the order of the work.
//
// Rounds goes for breadth, because try does not know what it is looking for: every scenario gets 30 schedules before any
// gets 200. Guided goes for depth, because reproduce has a bug report: if the history "delete the Gear" logs the first
// two of three reported lines, Guided injects faults into that history before it runs others.
//
// Varied is the strategy of explore --vary. It starts from a scenario that the user wrote, and so needs no discovery and no
// pipeline, but it uses the same histories.Campaign, campaign.Runner and triage.Findings.
//
// A new strategy for an operator is a type that implements pipeline.Strategy. A command passes it to Pipeline.Run.
package strategy
