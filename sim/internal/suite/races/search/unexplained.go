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
		hasExcuse := left.FollowsFailure && !s.isOpen(left) // as the other such failures of its line
		if hasExcuse && !s.meetsGoal(left) {
			continue
		}
		s.Unsettled = races.WithFailed(s.Unsettled, withReplay(s, "suite unsettled", races.FailedOf(left.Test, ""), left.Schedule))
	}
}

// excuse lists a failure that is no finding, with the schedule that repeats it, so that the user can judge the excuse.
func excuse(s *suiteSearch, f races.Failed, schedule races.Schedule) {
	s.Excused = races.WithFailed(s.Excused, withReplay(s, "suite excused", f, schedule))
}

// withReplay gives a failure a race with a provisional ID of some class, if the reference run has ended.
func withReplay(s *suiteSearch, class string, f races.Failed, schedule races.Schedule) races.Failed {
	if len(s.Kubernetes) > 0 {
		f.Race = unfinishedRace(s, f.Test, &f.Failure, schedule)
		f.Race.ID = ids.OfMistake(class, s.Suite.Package(), fmt.Sprint(races.SiteOf(f.Test, &f.Failure), f.NeedsError))
	}
	return f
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
	take := func(from []races.Failed) (taken []races.Failed) {
		for _, f := range from {
			site := races.SiteOf(f.Test, &f.Failure)
			if !isListed[site] {
				isListed[site] = true
				taken = append(taken, f)
			}
		}
		return taken
	}
	r.Unsettled = take(r.Unsettled)
	r.Unrepeatable = take(r.Unrepeatable)
	r.Excused = take(r.Excused)
}

// denyVerdict records the first thing that no analysis can decide. A search for a reported failure answers only for that failure.
func denyVerdict(s *suiteSearch, format string, args ...any) {
	if s.NoVerdict == "" && s.options.Goal == nil {
		s.NoVerdict = fmt.Sprintf(format, args...)
	}
}
