package journal

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A ShortcutPolicy decides whether a run may save time in a way that a test can observe, and reports where the run has done so.
//
// The code that finds the occasion for a shortcut works in all runs alike, because each reading of the clock advances it. A run
// that may take shortcuts and reports none therefore equals the run that may not.
type ShortcutPolicy struct {
	areAllowed bool
	report     func(wire.Shortcut)
	taken      []wire.Shortcut
}

// NewShortcutPolicy allows shortcuts if a search asks for them. s is nil in a plain run. report is called once for each kind.
func NewShortcutPolicy(s *wire.SearchSettings, report func(wire.Shortcut)) *ShortcutPolicy {
	return &ShortcutPolicy{areAllowed: s != nil && s.AllowsShortcuts, report: report}
}

// Take reports whether the caller may take a shortcut, which then counts as taken.
func (s *ShortcutPolicy) Take(kind wire.Shortcut) bool {
	if s.areAllowed && !slices.Contains(s.taken, kind) {
		s.taken = append(s.taken, kind)
		s.report(kind)
	}
	return s.areAllowed
}
