package generate

import (
	"fmt"
	"iter"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/stop"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

// A Shrinker simplifies one history. For example, "set the size, restart, set the image" becomes "set the image" if
// that alone fails the same check.
type Shrinker struct {
	Script func(action.History) *action.Script
	// Keeps runs a history, and reports whether it still shows what is being shrunk. If the shrinking has to stop, Keeps
	// returns false without a run.
	Keeps func(action.History) bool
	// Limit bounds the number of runs.
	Limit int
	// SkipSameFields leaves out a creation that sets the same fields as one that has been tried, to smaller values.
	SkipSameFields bool

	// scripts and shapes identify the histories that have been tried, with and without their values.
	scripts, shapes map[string]bool
}

// Shrink returns the simplest version of h that is kept. The guesses are tried once, before all others.
func (s Shrinker) Shrink(h action.History, guesses ...action.History) action.History {
	s.scripts, s.shapes = map[string]bool{}, map[string]bool{}
	h, _ = s.firstKept(h, slices.Values(guesses))
	for smaller := true; smaller; {
		h, smaller = s.firstKept(h, h.Smaller())
	}
	return h
}

// firstKept returns the first of the candidates that is kept, or else h and false.
func (s Shrinker) firstKept(h action.History, candidates iter.Seq[action.History]) (action.History, bool) {
	for candidate := range s.untried(h, candidates) {
		if s.Keeps(candidate) {
			return candidate, true
		}
	}
	return h, false
}

// untried yields and records those simpler versions of h that are worth a run, until the limit is reached.
func (s Shrinker) untried(h action.History, candidates iter.Seq[action.History]) iter.Seq[action.History] {
	return func(yield func(action.History) bool) {
		for candidate := range candidates {
			script := s.Script(candidate)
			key := fmt.Sprint(script.Initial, script.Objects, script.Events)
			isCreation := candidate.OnlyCreates() // the bare creation has had its own run
			if script.Unusable || s.scripts[key] || isCreation {
				continue
			}
			shape := fmt.Sprint(script.Name, candidate.Paths(), candidate.Supplies)
			if s.SkipSameFields && s.shapes[shape] && len(candidate.Steps) == 0 && len(h.Steps) > 0 {
				continue
			}
			s.scripts[key], s.shapes[shape] = true, true
			if len(s.scripts) > s.Limit || !yield(candidate) {
				return
			}
		}
	}
}

// shrink returns the simplest version of h that it finds within limit runs for which keeps is true, and
// the result of that version's run. r is the result of h.
func (s *SampleSearch) shrink(t *loop.T, h action.History, r *run.Result, limit int, keeps func(action.History, *run.Result) bool) (action.History, *run.Result) {
	shrinker := Shrinker{Limit: limit, SkipSameFields: true}
	shrinker.Script = func(h action.History) *action.Script { return h.Script(&s.Target) }
	shrinker.Keeps = func(h action.History) bool {
		if stop.Hurried(t.Context()) {
			return false
		}
		if r != nil && slices.Contains(r.Failed(), check.NoPanic) { // a smaller value may lead to a loop instead, which is costly
			h.Limits.Steps = extraSteps + 2*len(r.Trace.Steps)
		}
		smaller := s.run(t, h)
		kept := keeps(h, smaller)
		if kept {
			r = smaller
		}
		return kept
	}
	h = shrinker.Shrink(h)
	return h, r
}
