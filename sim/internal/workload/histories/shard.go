package histories

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"

	"github.com/vmreplay/vmreplay/sim/internal/history"
)

// A Shard is the Index-th of Count parts of a campaign, from 1. The zero value is the whole campaign.
type Shard struct {
	Index, Count int
	// Common is how many runs of a subject all shards make before they divide the histories. They agree on the
	// novel histories among those runs, which have most of them, and take turns to search them.
	Common int
}

// divide ends the common runs. A shard does not know the cost of the others' runs, so no later order may depend on it.
func (c *Campaign) divide() {
	c.divided = true
	for _, s := range c.Subjects {
		s.queue.bounded = false
	}
}

// owns reports whether a history of a subject belongs to the shard.
func (shard Shard) owns(s *Subject, h history.History) bool {
	if shard.Count < 2 {
		return true
	}
	script := h.Script(&s.Target)
	text, _ := json.Marshal([]any{script.Initial, script.Objects, script.Events}) // a script holds only JSON values
	sum := sha256.Sum256(text)
	return binary.BigEndian.Uint64(sum[:])%uint64(shard.Count) == uint64(shard.Index-1)
}

// leaves reports whether another shard runs a history. It then counts the history's cost, so that all shards
// stop at the same place. The caller must be able to plan the later histories without the result.
func (s *Subject) leaves(shard Shard, h history.History) bool {
	if !s.campaign.divided || shard.owns(s, h) {
		return false
	}
	if !h.Script(&s.Target).Unusable && !s.repeatsRecreation(h) {
		s.spent++
	}
	return true
}

// keep queues a novel history. In a divided campaign the history is provisional, because a history of another shard may
// have reached the same code before.
func (q *NovelQueue) keep(novel *NovelHistory) {
	switch c := q.subject.campaign; {
	case !c.divided:
		q.certain = append(q.certain, novel)
	case c.Shard.owns(q.subject, novel.History):
		q.provisional = append(q.provisional, novel)
	}
}

// Pass drops the next novel history if it is another shard's turn to search one. A shard calls Pass before each Next. h
// is the history that the other shard searches, or nil if that is known only after shrinking.
func (q *NovelQueue) Pass() (h *history.History, passed bool) {
	c := q.subject.campaign
	if c.Shard.Count < 2 || len(q.certain) == 0 {
		return nil, false
	}
	turn := c.dealt % c.Shard.Count
	c.dealt++
	if turn == c.Shard.Index-1 {
		return nil, false
	}
	if novel := takeBest(&q.certain); !novel.shrinks() {
		h = &novel.History
	}
	return h, true
}

// NextProvisional is like Next for the shard's own histories, which may not be novel in the whole campaign.
func (q *NovelQueue) NextProvisional(ctx context.Context) (*NovelHistory, error) {
	return q.nextOf(ctx, &q.provisional)
}
