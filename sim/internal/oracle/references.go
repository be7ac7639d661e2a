package oracle

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/simrun"
	"github.com/vmreplay/vmreplay/sim/internal/state"
	"github.com/vmreplay/vmreplay/sim/story"
	"github.com/vmreplay/vmreplay/sim/story/event"
)

// A reference is the outcome of a run of the folded scenario.
type reference struct {
	state      State
	complaints complaints
	broken     bool // an event failed, or the run did not reach its end
	// deleted are the objects that the operator has deleted, and jobs all Jobs that it has created.
	deleted []engine.Ref
	jobs    []*state.Object
}

// The times of reference runs. The first has a length that many histories share. The second, which
// only runs to confirm a difference, starts later and lasts as long as the run that it is compared with.
const (
	referenceTime = 3 * time.Minute
	secondDelay   = 67 * time.Second
	lengthUnit    = 5 * time.Minute
)

// maxReferences is the number of reference runs that a References holds.
const maxReferences = 64

// References is a cache of reference runs. It is bounded and safe for concurrent use. All runs that
// share one must have the same programs for a variant.
type References struct {
	mu     sync.Mutex
	recent []cachedReference // the most recently used last
	// masked holds what the masks have hidden from the oracles that used this cache.
	masked map[state.Masked]bool
}

type cachedReference struct {
	key referenceKey
	*reference
}

// A referenceKey holds all inputs of a reference run.
type referenceKey struct {
	setting any
	digest  [sha256.Size]byte
}

// NewReferences returns an empty cache.
func NewReferences() *References { return &References{} }

// maxMasked bounds the masked fields that a References remembers, because a path may hold a key that never recurs.
const maxMasked = 1000

func (c *References) noteMasked(all []state.Masked) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.masked == nil {
		c.masked = map[state.Masked]bool{}
	}
	for _, m := range all[:min(len(all), maxMasked-len(c.masked))] {
		c.masked[m] = true
	}
}

// MaskedIn returns what the masks have hidden in the runs that shared a cache, sorted by kind and field. It is no
// method, because package sim exports the type.
func MaskedIn(c *References) []state.Masked {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.SortedFunc(maps.Keys(c.masked), func(a, b state.Masked) int { return strings.Compare(a.String(), b.String()) })
}

// get returns a cached reference, or the result of run. It holds no lock during the run, so two
// callers may compute the same reference.
func (c *References) get(key referenceKey, run func() (r *reference, lasting bool)) *reference {
	if r := c.use(key, nil); r != nil {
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
func (c *References) use(key referenceKey, fresh *reference) *reference {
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

// reference returns the outcome of the first or the second reference run.
func (j *judge) reference(second bool) *reference { return j.referenceOf(j.history, second) }

// referenceOf is like reference for a part of the history.
func (j *judge) referenceOf(h *userHistory, second bool) *reference {
	s := h.folded(0)
	if second {
		s = h.folded(secondDelay)
		s.Until = (max(s.Until, j.Trace.End) + patience + lengthUnit - 1).Truncate(lengthUnit)
	} else {
		s.Until += referenceTime
	}
	return j.References.get(referenceKey{j.Setting, digest(s, second)}, func() (*reference, bool) {
		run := j.Fresh(s, second)
		l := state.NewLedger(run.Trace, j.ledger.Processes)
		failed := len(run.Events) < len(s.Timeline) || slices.ContainsFunc(run.Events, func(e simrun.Event) bool { return e.Failed })
		from := 0
		if len(run.Events) > 0 {
			from = run.Events[len(run.Events)-1].Step
		}
		return &reference{
			state: l.End(), complaints: complaintsIn(l, from, len(run.Trace.Steps)), broken: run.Broken || failed,
			deleted: deletedByOperator(l, 0), jobs: jobsOf(l),
		}, len(run.Trace.Steps) > 0
	})
}

// digest returns a hash of the inputs of a folded scenario's run. It leaves out positions in files, so that different
// histories with the same final manifests share a reference run.
func digest(s *story.Scenario, second bool) [sha256.Size]byte {
	around := s.Given.Around
	around.Ignore = nil
	var setting any
	if err := json.Unmarshal([]byte(state.AsJSON([]any{around, s.Controllers, s.Given.Later})), &setting); err != nil {
		setting = fmt.Sprint(s)
	}
	all := []any{second, s.Until, withoutPositions(setting), s.Given.CRDs, s.Given.StandIns, s.Given.Settings}
	for _, o := range s.Given.Objects {
		all = append(all, o.Content)
	}
	for _, e := range s.Timeline {
		if apply, ok := e.Do.(*event.Apply); ok {
			all = append(all, e.At, apply.Object.Content)
		} else {
			all = append(all, e.At, e.Do.Point("").Verb, e.Do)
		}
	}
	return sha256.Sum256([]byte(state.AsJSON(all)))
}

func withoutPositions(value any) any {
	switch v := value.(type) {
	case map[string]any:
		delete(v, "Pos")
		for _, inner := range v {
			withoutPositions(inner)
		}
	case []any:
		for _, inner := range v {
			withoutPositions(inner)
		}
	}
	return value
}
