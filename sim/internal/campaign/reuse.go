package campaign

import (
	"hash/fnv"
	"path/filepath"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/rootcause"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/simrun"
	"github.com/vmreplay/vmreplay/sim/internal/store/revision"
	"github.com/vmreplay/vmreplay/sim/internal/subject/prepare"
	"github.com/vmreplay/vmreplay/sim/internal/workload"
	"github.com/vmreplay/vmreplay/sim/search"
	"github.com/vmreplay/vmreplay/sim/story"
	"github.com/vmreplay/vmreplay/sim/story/fault"
)

// maxLateReplies is how many writes with the same name get a late reply. A loop may have thousands.
const maxLateReplies = 4

// A reuse is what the search of one scenario takes from other searches.
type reuse struct {
	// shared is the end of the prefix that the scenario has in common with its sample's creation, or 0.
	shared   time.Duration
	failures *search.Carryover
}

// noteReference records the reference run of a scenario whose checks are being learned. What earlier searches of the
// scenario found no longer holds.
func (l *Learner) noteReference(sc *workload.Scenario, run *engine.Trace) {
	if l.reuses == nil {
		l.creations, l.reuses = map[*discover.Sample]uint64{}, map[*workload.Scenario]*reuse{}
	}
	l.reuses[sc] = &reuse{failures: &search.Carryover{}}
	prefix := hashBefore(run, workload.FirstAction)
	switch creation, searched := l.creations[sc.Sample]; {
	case sc.OnlyCreates() && (l.outOfFocus[sc] || l.Folders.ReplacedByUser(sc.Name)):
		delete(l.creations, sc.Sample)
	case sc.OnlyCreates():
		l.creations[sc.Sample] = prefix
	case searched && prefix == creation && len(sc.History.Steps) > 0 && sc.Previous == nil && !sc.Generated: // a generated history has SearchFrom
		l.reuses[sc].shared = workload.FirstAction
	}
}

// reuseFor returns what the search of a scenario can reuse. sc is nil unless the scenario is generated.
func (l *Learner) reuseFor(sc *workload.Scenario) reuse {
	if r := l.reuses[sc]; r != nil {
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

// suspectLateReplies examines the run of a scenario with the latency freshCache. If that run fails, the operator
// relies on getting the response to a write before the write's watch event. The search of the scenario then begins
// with a schedule that has the same order, which the search can shrink, explain and save. r may be nil.
func (l *Learner) suspectLateReplies(scenario string, r *simrun.Result) {
	if r == nil || r.Status != simrun.Judged || !r.Red() {
		return
	}
	var late fault.Schedule
	for i := range r.Trace.Steps {
		s := &r.Trace.Steps[i]
		underTest := slices.ContainsFunc(r.Story.Controllers, func(c story.Controller) bool { return c.Name == s.Point.Process })
		if underTest && engine.IsWrite(s.Point.Verb) && s.Point.N <= maxLateReplies && len(s.Changes) > 0 && !rootcause.IsHeartbeat(s.Changes[0]) {
			late = append(late, engine.Fault{Point: s.Point.String(), Effect: fault.LateReply(freshCache.Answer)})
		}
	}
	if len(late) == 0 {
		return
	}
	if l.suspects == nil {
		l.suspects = map[string][]fault.Schedule{}
	}
	l.suspects[scenario] = []fault.Schedule{late}
}

// noteFocus records whether the run r of a scenario enters none of the changed functions. No scenario is left out while
// some changed function has never run, because a fault in any scenario may lead to that function.
func (l *Learner) noteFocus(sc *workload.Scenario, r *simrun.Result) {
	if len(l.Changed) == 0 {
		return
	}
	functions, elsewhere := changedFunctions(l.Subject, l.Changed)
	for id := range functions {
		elsewhere = elsewhere || !l.Coverage.ran[id]
	}
	if l.outOfFocus == nil {
		l.outOfFocus = map[*workload.Scenario]bool{}
	}
	l.outOfFocus[sc] = len(functions) > 0 && !elsewhere && !slices.ContainsFunc(r.Blocks, func(id uint64) bool { return functions[id] })
}

// changedFunctions is coverage.Program.Functions for the lines of a change.
func changedFunctions(s *prepare.Subject, changed revision.Lines) (entries coverage.Set, elsewhere bool) {
	module := s.Module()
	return s.Code().Functions(func(path string, first, last int) bool {
		return changed.Touches(filepath.Join(module, path), first, last)
	})
}
