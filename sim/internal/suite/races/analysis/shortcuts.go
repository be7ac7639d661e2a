package analysis

import (
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// ReduceQuickly calls reduce, which adopts a smaller schedule or reports that the failure does not repeat. The runs of
// reduce may take shortcuts. If its answer depends on one, reduce starts again without them.
func (a *FailureAnalysis) ReduceQuickly(reduce func() bool) bool {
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
func (a *FailureAnalysis) confirm() bool {
	taken := a.Result.Shortcuts
	if taken == nil {
		return true
	}
	s := a.Schedule
	r := a.runner.One(a.task, a.Suite().Case(s.Seed, s.Plan()))
	if r == nil {
		a.IsCutShort = true
		return false
	}
	a.known[keyOf(s)] = r
	fails := a.AdoptIfFails(s)
	if !fails && r.HasVerdict() {
		a.NeededShortcuts = taken
	}
	return fails
}

// ExcuseForShortcuts returns the reason why a failure that needs some shortcuts is no finding.
func ExcuseForShortcuts(needed []wire.Shortcut) string {
	var clauses []string
	for _, shortcut := range needed {
		clauses = append(clauses, string(shortcut))
	}
	return "it fails only in a run that saves time, in which " + strings.Join(clauses, ", and ")
}
