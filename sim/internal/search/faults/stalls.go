package faults

import (
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/finding/consequence"
	"github.com/vmreplay/vmreplay/sim/internal/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/story/fault"
)

// longStall is the delay from which a failure may be only the back-off that the delay has caused.
const longStall = 5 * time.Minute

// catchesUp reports whether the failing run r of a schedule with a long stall passes if it goes on for as long as the stall has
// lasted. A correct back-off doubles while the stall makes every retry fail, so the next retry can come that much later.
func (p *Player) catchesUp(r *run.Result, s fault.Schedule) bool {
	var stall time.Duration
	for _, f := range s {
		if !slices.Contains(r.Unapplied, f.Point) {
			stall = max(stall, f.Delay)
		}
	}
	cannotHeal := func(check string) bool { return !consequence.HealingApplies(p.Story, check) }
	if stall < longStall || slices.ContainsFunc(p.analyzer.Violations(r), cannotHeal) {
		return false
	}
	later := p.execute(loop.Case{Schedule: s, Aftermath: run.Aftermath{Wait: stall}})
	return later.Status == run.Judged && len(p.analyzer.Violations(later)) == 0
}
