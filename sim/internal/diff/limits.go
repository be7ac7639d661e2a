package diff

import (
	"math"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/history/campaign"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/explore"
)

// costOf returns the cost of a result.
func costOf(r loop.CaseResult) int {
	if r.Aborted() {
		return 0
	}
	return loop.CostOf(loop.ComparisonStart, max(r.Cost, len(r.Trace.Steps))) * r.Runs()
}

// limits bound the steps of a comparison, so that a change which stays unanswered, as a refactoring does, takes no longer than others.
type limits struct {
	// Once a step has cost this much, it begins no further sample, no further scenario, or no takeover of a busy operator.
	samples, named, upgrade int
	// These steps are stopped at their cost, because the analysis of a single failure could take minutes.
	pack, histories, faults, fixed int
	// leads is how many cases get faults, and schedules how many each gets. leadsOfBase is how many are searched for fixed bugs.
	leads, leadsOfBase, schedules int
}

const unlimited = math.MaxInt32

// defaultLimits let an ordinary operator be answered in about a minute on two cores.
var defaultLimits = limits{
	samples: 24_000, named: 15_000, upgrade: 8000, pack: 30_000, histories: 30_000, faults: 20_000, fixed: 10_000,
	leads: 3, leadsOfBase: 1, schedules: 10,
}

// limitsOf returns the default limits, without those that the user's --budget, --for or --histories replaces.
func limitsOf(s *explore.Session) limits {
	l := defaultLimits
	if s.Options.Budget != campaign.QuickBudget {
		l = limits{
			samples: unlimited, named: unlimited, upgrade: unlimited, pack: unlimited, histories: unlimited, faults: unlimited, fixed: unlimited,
			leads: unlimited, leadsOfBase: unlimited, schedules: s.Options.Budget,
		}
	}
	if s.Histories != campaign.HistoriesByBudget {
		l.histories = unlimited
	}
	return l
}

// limitSamples bounds the preparation of the kinds that the user has not chosen. A change that may affect any kind gets twice as much.
func (c *OperatorPair) limitSamples() {
	p, limit := c.Head, float64(c.limits.samples)
	if c.tracker.wide {
		limit *= 2
	}
	spent := func() float64 { return float64(p.Loop.Cost + int(loop.ComparisonStart)*p.Loop.Runs) }
	if from := spent(); !p.Subject.Selected.IsNarrow() {
		p.Learner.HasEnough = func() bool { return spent()-from >= limit }
	}
}

// deadlines are what the clock shows when some steps must end.
type deadlines struct {
	// differences ends the runs without faults, search all the search of the working tree, and command the upgrade test and the
	// search for fixed bugs.
	differences, search, command time.Duration
}

// deadlinesOf divides the value of --for, which is the time for each revision.
func deadlinesOf(limit time.Duration) deadlines {
	command := 2 * limit
	search := command - command/campaign.UpgradeShare
	return deadlines{differences: search * 3 / 4, search: search, command: command}
}

// within returns a task that stops its loop when the runs have cost as much as the limit, and then records the name of the step. It
// lets the confirmation of a difference finish first.
func (k *tracker) within(limit int, name string, task loop.Task) loop.Task {
	return func(t *loop.T) {
		observe, spent := t.Observe, 0
		t.Observe = func(t *loop.T, of loop.Case, r loop.CaseResult) bool {
			if spent += costOf(r); spent >= limit && !k.comparing && !t.Stopped() {
				k.cut = append(k.cut, name)
				t.Stop()
			}
			return observe != nil && observe(t, of, r)
		}
		task(t)
	}
}
