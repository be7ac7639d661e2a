package races

import (
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/finding/ids"
)

// This file lists the failures that no race explains at the end of a search.

// listUnsettled enters the suspects whose analysis the end of the search has interrupted or prevented.
func listUnsettled(s *search) {
	s.interrupted = withoutRepeats(s, s.interrupted)
	s.waiting = withoutRepeats(s, s.waiting)
	due := slices.DeleteFunc(slices.Clone(s.waiting), func(left *suspect) bool { return !s.deservesAnalysis(left) })
	for _, left := range slices.Concat(s.interrupted, due) {
		switch {
		case s.meetsGoal(left):
		case left.passesLater():
			s.Excused = withFailed(s.Excused, failedOf(left.test, passesLater))
			continue
		case left.followsFailure && !s.isOpen(left): // such failures of this line have their excuse
			continue
		}
		f := failedOf(left.test, "")
		if len(s.Kubernetes) > 0 { // the reference run has ended
			f.Race = unfinishedRace(s, f.Test, &f.Failure, left.schedule)
			f.Race.ID = ids.OfMistake("suite unsettled", s.Suite.Package(), fmt.Sprint(siteOf(f.Test, &f.Failure), f.NeedsError))
		}
		s.Unsettled = withFailed(s.Unsettled, f)
	}
}

// withoutRepeats adds the suspects with a known culprit to their races, and returns the other suspects.
func withoutRepeats(s *search, all []*suspect) (others []*suspect) {
	for _, found := range all {
		hasJoined := joinKnownRace(s, found)
		if !hasJoined {
			others = append(others, found)
		}
	}
	return others
}

// listOnce leaves one entry for each line that fails. An entry that denies the search its verdict comes first, because the
// excuse of one schedule says nothing about another.
func (r *SuiteReport) listOnce() {
	isListed := map[string]bool{}
	take := func(from []Failed, withErrors bool) (taken []Failed) {
		for _, f := range from {
			site := siteOf(f.Test, &f.Failure)
			isWanted := withErrors || !f.NeedsError
			if !isListed[site] && isWanted {
				isListed[site] = true
				taken = append(taken, f)
			}
		}
		return taken
	}
	unsettled := take(r.Unsettled, false)
	unrepeatable := take(r.Unrepeatable, false)
	r.Unsettled = slices.Concat(unsettled, take(r.Unsettled, true))
	r.Unrepeatable = slices.Concat(unrepeatable, take(r.Unrepeatable, true))
	r.Excused = take(r.Excused, true)
}
