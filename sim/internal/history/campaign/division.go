package campaign

import (
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/search/faults"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/explore"
)

// A Division deals the searches for faults to the shards. It deals whole scenarios, because every shard that
// takes part in a search has to run its single faults. Shards share a scenario only if they outnumber the scenarios.
type Division struct {
	// index counts from 1 to count.
	index, count int
	// turns numbers the scenarios from 0: see Deal.
	turns map[string]int
	// novel holds the names of the generated histories that only this shard searches.
	novel map[string]bool
}

// NewDivision returns the division for the index-th of count shards.
func NewDivision(index, count int) *Division {
	return &Division{index: index, count: count, turns: map[string]int{}, novel: map[string]bool{}}
}

// Deal gives a scenario the next turn. The shards reach their searches in different orders, so the turns are dealt
// before any search. A scenario without a turn goes to the last shard.
func (d *Division) Deal(scenario string) { d.turns[scenario] = len(d.turns) }

// divide limits a search to the shard's part. It returns false if the whole search is left to other shards.
func (d *Division) divide(start *explore.Seed, o *faults.Options) bool {
	// The merge shrinks the failures.
	o.Known = func(*cause.Cause) bool { return true }
	if d.novel[start.Scenario.Metadata.Name] {
		return true
	}
	o.Shard, o.Shards = d.part(start.Scenario.Metadata.Name, o.Budget)
	return o.Shard > 0
}

// part returns which of how many parts of a search the shard runs, or zeros.
func (d *Division) part(scenario string, budget int) (part, of int) {
	turn, known := d.turns[scenario]
	if !known && d.index == d.count {
		return 1, 1
	} else if !known {
		return 0, 0
	}
	groups := d.count
	if budget > QuickBudget { // a quick search is not worth sharing
		groups = min(d.count, len(d.turns))
	}
	if group := turn % groups; (d.index-1)%groups == group {
		return (d.index-1)/groups + 1, (d.count - group + groups - 1) / groups
	}
	return 0, 0
}
