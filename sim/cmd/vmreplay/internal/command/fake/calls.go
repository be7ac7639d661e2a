package fake

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/callstack"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/diagnose"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// An unansweredCall is a request to an application that nothing answered.
type unansweredCall struct {
	// From is the innermost frame in the operator's code. It is zero if a goroutine of a library made the request, as
	// gRPC clients do.
	From callstack.Frame
	// After then holds the places that the operator passed just before, the latest first.
	After []callstack.Frame
}

// unansweredIn returns the calls of a run that nothing answered. The run must have recorded call stacks.
func unansweredIn(result *engine.Trace, advice []run.Advice) (all []unansweredCall) {
	dialed := map[string]bool{}
	for i := range result.Steps {
		step := &result.Steps[i]
		lacksAnswer := func(a run.Advice) bool { return a.Kind != run.BrokenApplication && diagnose.Asks(step.Point, a) }
		if step.Exchange == nil || !slices.ContainsFunc(advice, lacksAnswer) {
			continue
		}
		if len(step.Exchange.Callers) > 0 {
			from := callstack.Parse(step.Exchange.Callers[0])
			if !slices.ContainsFunc(all, func(c unansweredCall) bool { return c.From == from }) {
				all = append(all, unansweredCall{From: from})
			}
		} else if !dialed[step.Point.Kind] { // the library retries on a timer, while unrelated code may run
			dialed[step.Point.Kind] = true
			all = append(all, unansweredCall{After: placesBefore(result, i)})
		}
	}
	return all
}

// placesBefore returns the code that ran last before the request of a step arrived, the latest first.
func placesBefore(run *engine.Trace, step int) (places []callstack.Frame) {
	for _, ran := range slices.Backward(run.Ran) {
		if ran.After <= step && ran.At <= run.Steps[step].Raised {
			for _, w := range slices.Backward(ran.Path) {
				places = append(places, callstack.Frame{File: w.File, Line: w.Line})
			}
			break
		}
	}
	return places
}

// blockingCalls returns the calls that reconcile code makes, unlike those that export telemetry, for example. It returns all
// calls if there is none of that sort.
func blockingCalls(calls []unansweredCall, code []coverage.CoveredFile) []unansweredCall {
	reconciles := func(f callstack.Frame) bool {
		i := slices.IndexFunc(code, func(file coverage.CoveredFile) bool { return file.Path == f.File })
		return i >= 0 && slices.ContainsFunc(code[i].Blocks, func(b coverage.CoveredBlock) bool {
			return b.Reachable && b.StartLine <= f.Line && f.Line <= b.EndLine
		})
	}
	blocking := slices.DeleteFunc(slices.Clone(calls), func(c unansweredCall) bool { return !reconciles(c.From) && !slices.ContainsFunc(c.After, reconciles) })
	if len(blocking) == 0 {
		return calls
	}
	return blocking
}
