package histories

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"

	"github.com/vmreplay/vmreplay/sim/internal/workload"
)

// A Shard is the Index-th of Count parts of a campaign, from 1. The zero value is the whole campaign.
type Shard struct{ Index, Count int }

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
	if shard.owns(s, h) {
		return false
	}
	if !h.Script(&s.Target).Unusable && !s.repeatsRecreation(h) {
		s.spent++
	}
	return true
}
