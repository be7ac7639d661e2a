// Package backport tells the maintainer of a patch series which bugs remain. It groups the scenarios that are red with every
// patch set by the known bugs of the product, and names the upstream fix of each bug.
package backport

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/operator"
)

// A BugList explains the scenarios that are red with every patch set, and yet do not fail the gate.
type BugList struct {
	// AsOf is operator.KnownBugs.AsOf.
	AsOf string `json:"asOf,omitempty"`
	// Bugs are in the order of the pack.
	Bugs []RemainingBug `json:"bugs,omitempty"`
	// Unexplained are the scenarios whose failures fit no known bug.
	Unexplained []RedScenario `json:"unexplained,omitempty"`
}

// A RemainingBug is a known bug that the patched tree still has.
type RemainingBug struct {
	Effect string `json:"effect"`
	// Fix is nil if upstream has none.
	Fix       *operator.UpstreamFix `json:"fix,omitempty"`
	Scenarios []string              `json:"scenarios"`
}

// A RedScenario is a scenario with the checks that it fails.
type RedScenario struct {
	Name   string   `json:"scenario"`
	Checks []string `json:"checks"`
}

// Of groups the accepted failures among the results of a gate. The results of a scenario end with the set that has the most
// patches.
func Of(results []report.Result, known operator.KnownBugs) BugList {
	list := BugList{Unexplained: alwaysRed(results)}
	for _, bug := range known.Bugs {
		remaining := RemainingBug{Effect: bug.Effect, Fix: bug.Fix}
		var others []RedScenario
		for _, sc := range list.Unexplained {
			if bug.Explains(sc.Name, sc.Checks) {
				remaining.Scenarios = append(remaining.Scenarios, sc.Name)
			} else {
				others = append(others, sc)
			}
		}
		list.Unexplained = others
		if len(remaining.Scenarios) > 0 {
			list.AsOf = known.AsOf
			list.Bugs = append(list.Bugs, remaining)
		}
	}
	return list
}

// alwaysRed returns the scenarios that have run with several patch sets, and are red as expected with each.
func alwaysRed(results []report.Result) (all []RedScenario) {
	isPassedOrRejected := func(r report.Result) bool { return r.Green() || !r.AsExpected() }
	for _, block := range report.Blocks(results) {
		for _, row := range block.Rows {
			runs := slices.DeleteFunc(slices.Clone(results), func(r report.Result) bool { return r.Scenario != row.Scenario || r.Path != row.Path })
			if len(runs) > 1 && !slices.ContainsFunc(runs, isPassedOrRejected) {
				all = append(all, RedScenario{Name: row.Scenario, Checks: runs[len(runs)-1].FailedChecks()})
			}
		}
	}
	return all
}

// IsZero reports whether no scenario is red with every patch set.
func (l BugList) IsZero() bool { return l.scenarioCount() == 0 }

func (l BugList) scenarioCount() int {
	n := len(l.Unexplained)
	for _, bug := range l.Bugs {
		n += len(bug.Scenarios)
	}
	return n
}
