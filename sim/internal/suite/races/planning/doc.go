// Package planning holds what the kinds of fault share when they plan trials: the Planner interface, the round that a planner
// fills, the aims that a plan covers, the part of a plan that can meet a change, the tests that a round may leave out, and the limits that keep faults small beside a test's own time limits.
package planning
