package search

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
)

// hasBlockedSetUp implements planning.SearchRound.MayBlockSetUp. r is the run of the round.
func hasBlockedSetUp(of planning.SearchRound, r *suite.SuiteResult) bool {
	return of.MayBlockSetUp && !slices.ContainsFunc(r.Tests, func(test *suite.TestRun) bool { return len(test.Faults) > 0 })
}

// dismissTrials counts the trials of a round as tried, because no other round could do more with them.
func (s *suiteSearch) dismissTrials(of planning.SearchRound) {
	count := s.Trials[of.Kind]
	for _, keys := range of.Covers {
		count.Tried += len(keys)
		if s.recall != nil {
			s.recall.memory.MarkTried(keys)
		}
	}
	s.Trials[of.Kind] = count
}
