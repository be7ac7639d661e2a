package try

import (
	"hash/fnv"
	"time"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/discover"
	"github.com/vmreplay/vmreplay/sim/internal/workload"
	"github.com/vmreplay/vmreplay/sim/search"
)

// reuseState is what lets a search leave out the work of other searches.
type reuseState struct {
	// creations holds the run of each sample's plain scenario, up to the time of the first action of its others.
	creations map[*discover.Sample]uint64
	scenarios map[*workload.Scenario]*reuse
}

// A reuse is what the search of one scenario takes from other searches.
type reuse struct {
	// shared is the end of the prefix that the scenario has in common with the plain one, or 0.
	shared   time.Duration
	failures *search.Carryover
}

// noteBaseline records the baseline run of a scenario whose checks are being learned. What its earlier searches
// found no longer holds.
func (s *session) noteBaseline(sc *workload.Scenario, run *engine.Trace) {
	r := &s.history.reuse
	if r.scenarios == nil {
		r.creations, r.scenarios = map[*discover.Sample]uint64{}, map[*workload.Scenario]*reuse{}
	}
	r.scenarios[sc] = &reuse{failures: &search.Carryover{}}
	prefix := hashBefore(run, workload.FirstAction)
	switch creation, searched := r.creations[sc.Sample]; {
	case sc.Plain() && (s.focus.misses[sc] || s.replacedByUser(sc)):
		delete(r.creations, sc.Sample)
	case sc.Plain():
		r.creations[sc.Sample] = prefix
	case searched && prefix == creation && len(sc.History.Steps) > 0 && sc.Previous == nil && !sc.Generated: // a generated history has SearchFrom
		r.scenarios[sc].shared = workload.FirstAction
	}
}

// reuseFor returns what the search of a scenario can reuse. sc is nil unless the scenario is generated.
func (s *session) reuseFor(sc *workload.Scenario) reuse {
	if r := s.history.reuse.scenarios[sc]; r != nil {
		return *r
	}
	return reuse{}
}

// hashBefore returns a hash of the steps of a run before the given time.
func hashBefore(run *engine.Trace, limit time.Duration) uint64 {
	sum := fnv.New64a()
	var identity []byte
	for i := 0; i < len(run.Steps) && run.Steps[i].At < limit; i++ {
		identity = run.Steps[i].Identity(identity[:0])
		sum.Write(identity)
	}
	return sum.Sum64()
}
