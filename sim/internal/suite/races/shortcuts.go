package races

import (
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

// Only two kinds of runs may take a wire.Shortcut: the rounds, and the runs that shrink a failure. Both only propose
// schedules. The reference run, the run that confirms a schedule, the control runs and the replays take none.

// caseOfRound returns the run of a round.
func (s *search) caseOfRound(t *loop.T, r round) loop.Case {
	r.plan.AllowsShortcuts = true
	return s.runner.Case(t, s.Suite.Case(r.seed, r.plan))
}

// reduceQuickly calls reduce, which adopts a smaller schedule or reports that the failure does not repeat. The runs of
// reduce may take shortcuts. If its answer depends on one, reduce starts again without them.
func (a *analysis) reduceQuickly(reduce func() bool) bool {
	before := a.smallestFailure
	a.allowsShortcuts = true
	a.tookShortcut = false
	repeats := reduce()
	a.allowsShortcuts = false
	if !a.tookShortcut {
		return repeats
	}
	if repeats {
		isConfirmed := a.confirm()
		if isConfirmed {
			return true
		}
	}
	a.smallestFailure = before
	return reduce()
}

// confirm reports whether the smallest schedule fails without shortcuts, and adopts that run if it does. It makes the run even
// when the search is in a hurry, because the failure cannot be reported without it.
func (a *analysis) confirm() bool {
	taken := a.result.Shortcuts
	if taken == nil {
		return true
	}
	s := a.schedule
	r := a.search.runner.One(a.task, a.search.Suite.Case(s.Seed, s.Plan()))
	if r == nil {
		a.isCutShort = true
		return false
	}
	a.known[keyOf(s)] = r
	fails := a.adoptIfFails(s)
	if !fails && r.HasVerdict() {
		a.neededShortcuts = taken
	}
	return fails
}

// excuseForShortcuts returns the reason why a failure that needs some shortcuts is no finding.
func excuseForShortcuts(needed []wire.Shortcut) string {
	var clauses []string
	for _, shortcut := range needed {
		clauses = append(clauses, string(shortcut))
	}
	return "it fails only in a run that saves time, in which " + strings.Join(clauses, ", and ")
}
