package guest

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

// shortcuts decides whether a run may save time in a way that a test can observe, and reports where the run has done so.
//
// The code that finds the occasion for a shortcut works in all runs alike, because each reading of the clock advances it. A run
// that may take shortcuts and reports none therefore equals the run that may not.
type shortcuts struct {
	areAllowed bool
	report     func(wire.Shortcut)
	taken      []wire.Shortcut
}

func newShortcuts(s *wire.SearchSettings, entries *journal) *shortcuts {
	return &shortcuts{
		areAllowed: s != nil && s.AllowsShortcuts,
		report:     func(kind wire.Shortcut) { entries.write(wire.JournalEntry{Shortcut: kind}) },
	}
}

// take reports whether the caller may take a shortcut, which then counts as taken.
func (s *shortcuts) take(kind wire.Shortcut) bool {
	if s.areAllowed && !slices.Contains(s.taken, kind) {
		s.taken = append(s.taken, kind)
		s.report(kind)
	}
	return s.areAllowed
}
