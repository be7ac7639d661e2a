package loop

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
)

// A StartCost is what a run costs before its first step. Costs are counted in steps and not in seconds, so that the
// order and the amount of work are the same on every machine.
type StartCost int

// Each limit on a cost is calibrated with one of these, so a change here changes how many runs fit into that limit.
const (
	// OperatorStart stands for the start of an operator in the shares of the classes.
	OperatorStart StartCost = 100
	// ApproachStart stands for it in the budget with which diff tries to reach the changed lines, and ComparisonStart in
	// the limits of the other steps of diff.
	ApproachStart   StartCost = 250
	ComparisonStart StartCost = 500
	// SpecsStart stands for the start of a test binary and the installation of its CRDs in diff, and SuiteStart in the
	// search for races.
	SpecsStart StartCost = 1500
	SuiteStart StartCost = 2000
)

// CostOf returns the cost of one run with the given number of steps.
func CostOf(start StartCost, steps int) int { return int(start) + steps }

// leastCost is the cost of a run without steps. A result that is cheaper has come from a journal.
const leastCost = int(OperatorStart)

// oracleRuns is about how many runs of the same length a case takes if oracles judge it.
const oracleRuns = 3

// Runs returns about how many runs the result has taken, with those of the oracles.
func (r CaseResult) Runs() int {
	isOracle := func(c check.Check) bool { _, is := c.Demand.(*check.Oracle); return is }
	if r.Scenario != nil && slices.ContainsFunc(r.Scenario.Expect, isOracle) {
		return oracleRuns
	}
	return 1
}

// cost returns what the class of a case pays for its result.
func (r CaseResult) cost() int {
	if r.Cost > 0 {
		return r.Cost
	}
	return CostOf(OperatorStart, len(r.Trace.Steps)) * r.Runs()
}
