package histories

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/workload"
)

// A Shard is the Index-th of Count parts of a campaign, from 1. The zero value is the whole campaign.
type Shard struct {
	Index, Count int
	// Common is how many runs of a subject all shards make before they divide the histories. They agree on the
	// leads among those, which are most leads, and take turns to search them.
	Common int
}

// owns reports whether a history of a subject belongs to the shard.
func (shard Shard) owns(s *Subject, h workload.History) bool {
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
func (s *Subject) leaves(shard Shard, h workload.History) bool {
	if !s.campaign.divided || shard.owns(s, h) {
		return false
	}
	if !h.Script(&s.Target).Unusable && !s.repeatsRecreation(h) {
		s.spent++
	}
	return true
}

// keep records a lead. A shard can only guess at the leads of a divided campaign, because a history of
// another shard may have reached the same code before.
func (ls *Leads) keep(l *lead) {
	switch c := ls.subject.campaign; {
	case !c.divided:
		ls.leads = append(ls.leads, l)
	case c.Shard.owns(ls.subject, l.history):
		ls.guesses = append(ls.guesses, l)
	}
}

// PassLead takes one turn, and drops the next lead if that turn is another shard's. A shard calls it before each
// NextLead. h is the history that the other shard searches, or nil if that is known only after shrinking.
func (ls *Leads) PassLead() (h *workload.History, passed bool) {
	c := ls.subject.campaign
	if c.Shard.Count < 2 || len(ls.leads) == 0 {
		return nil, false
	}
	turn := c.turns % c.Shard.Count
	c.turns++
	if turn == c.Shard.Index-1 {
		return nil, false
	}
	if l := takeBest(&ls.leads); !l.shrinks() {
		h = &l.history
	}
	return h, true
}

// NextGuess is like NextLead for the shard's own histories, which may be no leads in the whole campaign.
func (ls *Leads) NextGuess(ctx context.Context) (h workload.History, from time.Duration, ok bool, err error) {
	return ls.nextOf(ctx, &ls.guesses)
}
