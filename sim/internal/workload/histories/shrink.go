package histories

import (
	"context"
	"fmt"
	"iter"
	"maps"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/simrun"
	"github.com/vmreplay/vmreplay/sim/internal/world/stop"
)

// A Trial decides which simpler versions of a history are still of interest.
type Trial interface {
	Script(history.History) *history.Script
	// Keeps runs a history, and reports whether it still shows what is being shrunk. A trial that has to stop
	// returns false without a run.
	Keeps(history.History) bool
}

// A Shrinker simplifies one history. For example, "set the size, restart, set the image" becomes "set the image" if
// that alone fails the same check. If its Trial is a Forecaster, the Trial is told the upcoming histories.
type Shrinker struct {
	Trial Trial
	// Limit bounds the number of runs.
	Limit int
	// SkipSameFields leaves out a creation that sets the same fields as one that has been tried, to smaller values.
	SkipSameFields bool

	// scripts and shapes identify the histories that have been tried, with and without their values.
	scripts, shapes map[string]bool
}

// Shrink returns the simplest version of h that the Trial keeps. The guesses are tried once, before all others.
func (s Shrinker) Shrink(h history.History, guesses ...history.History) history.History {
	s.scripts, s.shapes = map[string]bool{}, map[string]bool{}
	h, _ = s.firstKept(h, slices.Values(guesses))
	for smaller := true; smaller; {
		if f, ok := s.Trial.(Forecaster); ok {
			f.Expect(func(yield func(history.History) bool) {
				ahead := s
				ahead.scripts, ahead.shapes = maps.Clone(s.scripts), maps.Clone(s.shapes)
				ahead.untried(h, h.Smaller())(yield)
			})
		}
		h, smaller = s.firstKept(h, h.Smaller())
	}
	return h
}

// firstKept returns the first of the candidates that the Trial keeps, or else h and false.
func (s Shrinker) firstKept(h history.History, candidates iter.Seq[history.History]) (history.History, bool) {
	for candidate := range s.untried(h, candidates) {
		if s.Trial.Keeps(candidate) {
			return candidate, true
		}
	}
	return h, false
}

// untried yields and records those simpler versions of h that are worth a run, until the limit is reached.
func (s Shrinker) untried(h history.History, candidates iter.Seq[history.History]) iter.Seq[history.History] {
	return func(yield func(history.History) bool) {
		for candidate := range candidates {
			script := s.Trial.Script(candidate)
			key := fmt.Sprint(script.Initial, script.Objects, script.Events)
			isCreation := len(candidate.Steps)+len(candidate.Initial) == 0 // the bare creation has had its own run
			if script.Unusable || s.scripts[key] || isCreation {
				continue
			}
			shape := fmt.Sprint(script.Name, candidate.Paths())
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

// A hostTrial runs the candidates of a shrink on the host of a subject.
type hostTrial struct {
	ctx     context.Context
	subject *Subject
	keeps   func(history.History, *simrun.Result) bool
	// result is the run of the latest history that was kept, and err the error that has ended the trial.
	result *simrun.Result
	err    error
}

func (t *hostTrial) Script(h history.History) *history.Script { return h.Script(&t.subject.Target) }

func (t *hostTrial) Expect(upcoming iter.Seq[history.History]) { t.subject.expect(upcoming) }

func (t *hostTrial) Keeps(h history.History) bool {
	if t.err != nil || stop.Hurried(t.ctx) {
		return false
	}
	var r *simrun.Result
	r, t.err = t.subject.run(h)
	if t.err != nil || !t.keeps(h, r) {
		return false
	}
	t.result = r
	return true
}

// shrink returns the simplest version of h that it finds within limit runs for which keeps is true, and
// the result of that version's run. r is the result of h.
func (s *Subject) shrink(ctx context.Context, h history.History, r *simrun.Result, limit int, keeps func(history.History, *simrun.Result) bool) (history.History, *simrun.Result, error) {
	trial := &hostTrial{ctx: ctx, subject: s, keeps: keeps, result: r}
	h = Shrinker{Trial: trial, Limit: limit, SkipSameFields: true}.Shrink(h)
	return h, trial.result, trial.err
}
