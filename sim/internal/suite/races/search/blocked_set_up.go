package search

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
)

// hasBlockedSetUp implements planning.SearchRound.MayBlockSetUp. r is the run of the round.
func hasBlockedSetUp(of planning.SearchRound, r *suite.SuiteResult) bool {
	hasGotPastSetUp := func(test *suite.TestRun) bool {
		isStuck := of.Covers[test.Name] != nil && !r.HasVerdict()
		return len(test.Faults) > 0 || isStuck
	}
	return of.MayBlockSetUp && !slices.ContainsFunc(r.Tests, hasGotPastSetUp)
}
