package search

import (
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/finding/ids"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
)

// This file lists the failures that no race explains at the end of a search.

// listUnsettled enters the suspects whose analysis the end of the search has interrupted or prevented.
func listUnsettled(s *suiteSearch) {
	s.interrupted = withoutRepeats(s, s.interrupted)
	s.waiting = withoutRepeats(s, s.waiting)
	due := slices.DeleteFunc(slices.Clone(s.waiting), func(left *suspect) bool { return !s.deservesAnalysis(left) })
	for _, left := range slices.Concat(s.interrupted, due) {
		switch {
		case s.meetsGoal(left):
		case left.passesLater():
			s.Excused = races.WithFailed(s.Excused, races.FailedOf(left.Test, passesLater))
			continue
		case left.FollowsFailure && !s.isOpen(left): // such failures of this line have their excuse
			continue
		}
		f := races.FailedOf(left.Test, "")
		if len(s.Kubernetes) > 0 { // the reference run has ended
			f.Race = unfinishedRace(s, f.Test, &f.Failure, left.Schedule)
			f.Race.ID = ids.OfMistake("suite unsettled", s.Suite.Package(), fmt.Sprint(races.SiteOf(f.Test, &f.Failure), f.NeedsError))
		}
		s.Unsettled = races.WithFailed(s.Unsettled, f)
	}
}

// withoutRepeats adds the suspects with a known culprit to their races, and returns the other suspects.
func withoutRepeats(s *suiteSearch, all []*suspect) (others []*suspect) {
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
func listOnce(r *races.SuiteReport) {
	isListed := map[string]bool{}
	take := func(from []races.Failed, withErrors bool) (taken []races.Failed) {
		for _, f := range from {
			site := races.SiteOf(f.Test, &f.Failure)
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
