package generate

import (
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
)

// The engine lets a loop run for thousands of turns before it calls the loop endless. A combined history of a costly
// subject is cut short much earlier, because halving its fields finds the cause for less than one such run costs.
const (
	// Such a history may take extraSteps, plus stepsFactor times the steps of the creation.
	extraSteps, stepsFactor = 1000, 4
	// It may repeat a request in one second twice as often as the creation does, or minRepeats times.
	minRepeats = 40
)

// limitsFor returns the limits of combined histories, given the run that only creates the object.
func limitsFor(creation *engine.Trace) engine.Limits {
	type repetition struct {
		name   engine.Point
		second time.Duration
	}
	counts, most := map[repetition]int{}, 0
	for i := range creation.Steps {
		if step := &creation.Steps[i]; step.Point.Verb != engine.VerbDeliver {
			r := repetition{step.Point, step.At.Truncate(time.Second)}
			r.name.N = 0
			counts[r]++
			most = max(most, counts[r])
		}
	}
	return engine.Limits{Steps: extraSteps + stepsFactor*len(creation.Steps), PerKey: max(2*most, minRepeats)}
}

// IsCutShort reports whether the run of a history, which may be nil, has ended at the history's own limits.
func IsCutShort(h action.History, r *run.Result) bool {
	return h.Limits != engine.Limits{} && r != nil && slices.Contains(r.Failed(), check.HotLoop)
}

// lacksVerdict reports whether the limits of a history have ended its run, or a run that an oracle needed.
func lacksVerdict(h action.History, r *run.Result) bool {
	return IsCutShort(h, r) || h.Limits != engine.Limits{} && r != nil &&
		slices.ContainsFunc(r.NotCompared, func(e run.Exemption) bool { return e.Reason == oracle.Unfinished })
}
