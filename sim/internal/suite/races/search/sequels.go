package search

import (
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/kinds"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
)

// This file lets the planner of requests learn from the rounds. The loop deals rounds ahead of their results, and further ahead
// with more jobs. So what a round has shown counts only from a fixed later round on, before which the search waits for all results.

// sequelInterval is the number of rounds between two such waits.
const sequelInterval = 32

// learns is false for a search with a budget, because its shards, which see only their own rounds, must together make the runs
// of an undivided search.
func (o Options) learns() bool { return o.Budget == 0 && !o.dividesRounds() }

// learnsFrom reports whether the planner of requests sees the run of a round.
func (o Options) learnsFrom(r planning.SearchRound) bool {
	return o.learns() && r.Kind == kinds.Usual && len(r.Covers) > 0
}

func (s *suiteSearch) areSequelsDue() bool {
	all := s.rounds
	return s.options.learns() && all.dealt >= all.sequelsAt+sequelInterval && all.lastWithTrials > all.sequelsAt
}

func (all *rounds) releaseSequels() {
	all.sequelsAt = all.dealt
	all.requests.ReleaseSequels()
}
