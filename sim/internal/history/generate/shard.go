package generate

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

// A Shard is the Index-th of Count parts of a campaign, from 1. The zero value is the whole campaign.
type Shard struct {
	Index, Count int
	// Common is how many runs of a subject all shards make before they divide the histories. They agree on the
	// novel histories among those runs, which have most of them, and take turns to search them.
	Common int
}

// owns reports whether a history of a subject belongs to the shard.
func (shard Shard) owns(s *SampleSearch, h action.History) bool {
	if shard.Count < 2 {
		return true
	}
	script := h.Script(&s.Target)
	text, _ := json.Marshal([]any{script.Initial, script.Objects, script.Events}) // a script holds only JSON values
	sum := sha256.Sum256(text)
	return binary.BigEndian.Uint64(sum[:])%uint64(shard.Count) == uint64(shard.Index-1)
}

// isDivided reports whether the common runs of a shard have ended.
func (c *Campaign) isDivided() bool {
	return c.Shard.Count > 1 && slices.ContainsFunc(c.Subjects, func(s *SampleSearch) bool { return s.Spent() > c.Shard.Common })
}

// foreign is the world of a history that belongs to another shard. Once the campaign is divided, the history has no run,
// but it still counts, so that all shards stop at the same place.
type foreign struct{ subject *SampleSearch }

// leftToOthers is the digest of such a history.
type leftToOthers struct{}

func (f foreign) Identify(h *action.History) string {
	if f.subject.campaign.isDivided() {
		return ""
	}
	return f.subject.world.Identify(h)
}

func (f foreign) Load(c loop.Case) func() loop.CaseResult {
	if !f.subject.campaign.isDivided() {
		return f.subject.world.Load(c)
	}
	r := loop.Skipped(nil)
	r.Digest = leftToOthers{}
	return func() loop.CaseResult { return r }
}

// keep queues a novel history. In a divided campaign the history is provisional, because a history of another shard may
// have reached the same code before.
func (q *NovelQueue) keep(novel *NovelHistory) {
	switch c := q.subject.campaign; {
	case !c.isDivided():
		q.certain = append(q.certain, novel)
	case c.Shard.owns(q.subject, novel.History):
		q.provisional = append(q.provisional, novel)
	}
}
