package cause

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
)

// reached shows how far a run gets, after a step, along chain, which is the call stack of a write in
// another run. It returns chain from the deepest function that the run reached outwards. The outermost
// functions need not be reached, because they may be loops that started before the step.
func reached(t *engine.Trace, step int, chain []string) []string {
	there := map[string]bool{}
	for _, r := range t.Ran {
		for _, at := range r.Functions {
			there[functionOf(at)] = there[functionOf(at)] || r.After > step
		}
	}
	for i := step; i < len(t.Steps); i++ {
		for _, at := range requestFrames(t, i) {
			there[functionOf(at)] = true
		}
	}
	var last []string
	for i, at := range slices.Backward(chain) {
		if there[functionOf(at)] {
			last = chain[i:]
		} else if last != nil {
			return last
		}
	}
	return nil // the run executed either all functions of the call stack or none
}

// ranAfter returns the functions that ran as a direct result of a step.
func ranAfter(t *engine.Trace, step int) []string {
	s := &t.Steps[step]
	i, _ := slices.BinarySearchFunc(t.Ran, step+1, func(r engine.Ran, after int) int { return cmp.Compare(r.After, after) })
	for ; i < len(t.Ran) && t.Ran[i].After == step+1 && t.Ran[i].At == s.At; i++ {
		if t.Ran[i].Process == "" || t.Ran[i].Process == s.Point.Process {
			return t.Ran[i].Functions
		}
	}
	return nil
}

// triggersNothing reports whether a process reacted to a delivered event with neither an enqueue
// nor a request. It returns false if the trace could not show an enqueue.
func triggersNothing(t *engine.Trace, step int) bool {
	s := &t.Steps[step]
	if slices.Contains(state.UntracedProcesses(t), s.Point.Process) {
		return false
	}
	i, _ := slices.BinarySearchFunc(t.Notes, step+1, func(n engine.Note, after int) int { return cmp.Compare(n.After, after) })
	for ; i < len(t.Notes) && t.Notes[i].After == step+1; i++ {
		if n := &t.Notes[i]; n.Process == s.Point.Process && n.At == s.At && strings.HasPrefix(n.Op, protocol.QueueAdd) {
			return false
		}
	}
	return !slices.ContainsFunc(t.Steps[step+1:], func(next engine.Step) bool {
		return next.Point.Process == s.Point.Process && next.Point.Verb != engine.VerbDeliver && next.Raised == s.At
	})
}

// lastReconcileFunctions returns the functions of the last reconcile before the given time: from an
// event or a timer to the response after which the process made no more requests.
func lastReconcileFunctions(t *engine.Trace, until time.Duration, processes map[string]bool) (functions []string) {
	for _, r := range slices.Backward(t.Ran) {
		cause := r.After - 1
		if cause >= 0 && t.Steps[cause].At < r.At {
			cause = -1 // a timer started the reconcile, not a watch event
		}
		next := slices.IndexFunc(t.Steps[r.After:], func(s engine.Step) bool { return s.Raised >= r.At })
		switch {
		case r.At > until || r.Process != "" && !processes[r.Process]:
		case cause >= 0 && isHeartbeatStep(&t.Steps[cause]):
		case next >= 0 && t.Steps[r.After+next].Raised == r.At && isHeartbeatStep(&t.Steps[r.After+next]):
		case cause >= 0 && t.Steps[cause].Point.Verb == engine.VerbDeliver && triggersNothing(t, cause):
			if functions != nil {
				return functions
			}
		default:
			functions = append(slices.Clone(r.Functions), functions...)
			if cause < 0 || t.Steps[cause].Point.Verb == engine.VerbDeliver {
				return functions
			}
		}
	}
	return functions
}

// rarestFirst sorts functions by how often they ran, because code that runs all the time also ran
// when nothing was wrong. Among equals, the one that started last comes first, since it is closest
// to the decision.
func rarestFirst(t *engine.Trace, functions []string) []string {
	times := map[string]int{}
	for _, r := range t.Ran {
		for _, at := range r.Functions {
			times[at]++
		}
	}
	sorted := slices.Clone(functions)
	slices.Reverse(sorted)
	slices.SortStableFunc(sorted, func(a, b string) int { return cmp.Compare(times[a], times[b]) })
	return onePerFunction(sorted)
}
