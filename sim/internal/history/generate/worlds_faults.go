package generate

import (
	"iter"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

// offerForFaults queues a search for faults in a world that has joined, if the operator makes a new type of write there.
// borrows reports that the operator changes a new kind of other people's objects.
func (c *worldCorpus) offerForFaults(w world, borrows bool) {
	s := c.subject
	if !onlyBreaches(w.run) {
		return
	}
	if borrows {
		c.forFaults = append(c.forFaults, &NovelHistory{History: w.Then(action.Delete{}), WholeLife: true})
		return
	}
	if len(statusesIn(w)) == 0 && (len(w.Supplies) == 0 || len(w.Steps) > 0) { // an edit alone is a novel history of the surveys
		return
	}
	script, novel := w.Script(&s.Target), &NovelHistory{History: w.History}
	for _, u := range s.Novel.responseTo(w.History, script, w.run) {
		if u.verb != "" && !s.campaign.covered[u] && c.first("write", u) {
			novel.score++
		}
	}
	if len(script.Starts) > 0 {
		novel.From = script.Starts[len(script.Starts)-1]
	}
	if novel.score > 0 {
		c.forFaults = append(c.forFaults, novel)
	}
}

// DueWorlds yields up to limit worlds that deserve a search for faults, as they join the corpus. These have a limit of
// their own, because a baseline promises that its budget reaches the histories of Due. The shards take turns.
func (q *NovelQueue) DueWorlds(t *loop.T, limit int) iter.Seq[*NovelHistory] {
	return func(yield func(*NovelHistory) bool) {
		c, shard := &q.subject.worlds, q.subject.campaign.Shard
		for n := 0; n < limit && t.Await(func() bool { return len(c.forFaults) > n }) && !t.Stopped(); n++ {
			if isOwn := shard.Count < 2 || n%shard.Count == shard.Index-1; isOwn && !yield(c.forFaults[n]) {
				return
			}
		}
	}
}
