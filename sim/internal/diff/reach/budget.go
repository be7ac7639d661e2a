package reach

import (
	"github.com/vmreplay/vmreplay/sim/internal/history/campaign"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/explore"
)

// Costs are counted in steps, each of which takes an ordinary operator about a millisecond.
const (
	// quickCost and quickCases apply to one function with campaign.QuickBudget. A slow operator gets the cases at any cost.
	quickCost, quickCases = 50_000, 12
	// manyFunctions is the number of further functions that doubles the budget. More than these do not raise it.
	manyFunctions    = 16
	shareWithExample = 0.4
)

// A budget bounds the cases that a search derives from its starts. It is spent when both limits are reached.
type budget struct {
	cost, cases       int
	maxCost, minCases float64
	// flag is the user's way to raise the limits.
	flag      string
	isDefault bool
}

// budgetOf returns the budget for the values of --budget and --histories.
func budgetOf(schedules, perKind, kinds, functions int) budget {
	if perKind != campaign.HistoriesByBudget {
		return budget{minCases: float64(perKind) * float64(kinds), flag: "--histories"}
	}
	if schedules == explore.Unlimited { // the search for findings needs some of the time of --for too
		schedules = campaign.DefaultBudget
	}
	factor := float64(schedules) / campaign.QuickBudget * min(1+float64(functions-1)/manyFunctions, 2)
	return budget{maxCost: factor * quickCost, minCases: factor * quickCases, flag: "--budget", isDefault: schedules == campaign.QuickBudget}
}

func costOf(r loop.CaseResult) int { return loop.CostOf(loop.ApproachStart, len(r.Trace.Steps)) }

func (b *budget) pay(r loop.CaseResult) { b.cost += costOf(r) }

// isSpent reports whether the search must end. The default budget is smaller once the user has a difference to look at.
func (b *budget) isSpent(hasExample bool) bool {
	share := 1.0
	if hasExample && b.isDefault {
		share = shareWithExample
	}
	return float64(b.cost) >= share*b.maxCost && float64(b.cases) >= share*b.minCases
}
