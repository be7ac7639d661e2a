package compare

import (
	"math"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/campaign"
	"github.com/vmreplay/vmreplay/sim/internal/explore"
	"github.com/vmreplay/vmreplay/sim/internal/loop"
)

// runCost stands for the start of an operator, in steps. A cost is the same on every machine.
const runCost = 500

// costOf returns the cost of a result.
func costOf(r loop.Result) int {
	if r.Aborted() {
		return 0
	}
	return (runCost + max(r.Cost, len(r.Trace.Steps))) * r.Runs()
}

// limits bound the work on a change that stays unanswered, as a refactoring does.
type limits struct {
	// named and histories are what the named scenarios and the general histories may cost, with their comparisons.
	named, histories int
	// leads is how many cases get faults, and schedules how many each gets. leadsOfBase is how many are searched for fixed bugs.
	leads, leadsOfBase, schedules int
}

// defaultLimits let an ordinary operator be answered in about a minute on two cores.
var defaultLimits = limits{named: 50_000, histories: 70_000, leads: 3, leadsOfBase: 2, schedules: 10}

// limitsOf returns the default limits, without those that the user's --budget, --for or --histories replaces.
func limitsOf(s *explore.Session) limits {
	const none = math.MaxInt32
	l := defaultLimits
	if s.Options.Budget != campaign.QuickBudget {
		l = limits{named: none, histories: none, leads: none, leadsOfBase: none, schedules: s.Options.Budget}
	}
	if s.Histories != campaign.HistoriesByBudget {
		l.histories = none
	}
	return l
}

// end returns what the clock shows when the command must end. --for is the time for each revision.
func (c *Comparison) end() time.Duration { return 2 * c.Head.Clock.Limit }

// searchEnd returns when the search of the working tree must leave the rest to the upgrade test and the fixed bugs.
func (c *Comparison) searchEnd() time.Duration { return c.end() - c.end()/campaign.UpgradeShare }

// differencesEnd returns when the runs without faults must leave the rest of the search to the faults.
func (c *Comparison) differencesEnd() time.Duration { return c.searchEnd() * 3 / 4 }
