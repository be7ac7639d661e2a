package oracle

import (
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
)

// maxReferences is the number of reference runs that a References holds.
const maxReferences = 64

// References is a cache of reference runs. It is bounded and safe for concurrent use. All runs that
// share one must have the same programs for a variant. It has no exported method, because package sim exports the type.
type References struct {
	mu     sync.Mutex
	recent []cachedReference // the most recently used last
	// masked holds what the masks have hidden from the oracles that used this cache.
	masked map[state.Masked]bool
}

type cachedReference struct {
	key, reference any
}

// NewReferences returns an empty cache.
func NewReferences() *References { return &References{} }

// maxMasked bounds the masked fields that a References remembers, because a path may hold a key that never recurs.
const maxMasked = 1000

// NoteMasked records what the masks have hidden in a comparison.
func NoteMasked(c *References, all []state.Masked) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.masked == nil {
		c.masked = map[state.Masked]bool{}
	}
	for _, m := range all[:min(len(all), maxMasked-len(c.masked))] {
		c.masked[m] = true
	}
}

// MaskedIn returns what the masks have hidden in the runs that shared a cache, sorted by kind and field.
func MaskedIn(c *References) []state.Masked {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.SortedFunc(maps.Keys(c.masked), func(a, b state.Masked) int { return strings.Compare(a.String(), b.String()) })
}

// CachedReference returns the reference run with a comparable key, or the result of run, which it keeps if that is
// lasting. It holds no lock during the run, so two callers may compute the same reference.
func CachedReference[R any](c *References, key any, run func() (r *R, lasting bool)) *R {
	if r, known := c.use(key, nil).(*R); known {
		return r
	}
	r, lasting := run()
	if lasting {
		c.use(key, r)
	}
	return r
}

// use marks the entry of a key as the most recent one, and returns its reference. If there is none, it
// adds fresh, unless that is nil.
func (c *References) use(key, fresh any) any {
	c.mu.Lock()
	defer c.mu.Unlock()
	if i := slices.IndexFunc(c.recent, func(e cachedReference) bool { return e.key == key }); i >= 0 {
		fresh = c.recent[i].reference
		c.recent = slices.Delete(c.recent, i, i+1)
	}
	if fresh != nil {
		c.recent = append(c.recent, cachedReference{key, fresh})
		c.recent = slices.Delete(c.recent, 0, max(0, len(c.recent)-maxReferences))
	}
	return fresh
}
