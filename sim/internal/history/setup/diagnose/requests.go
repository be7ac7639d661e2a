package diagnose

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// Requests returns the indexes of the steps in which one of the processes asks what a stub answers, or would answer.
func Requests(processes []string, run *engine.Trace, stub run.Advice) (steps []int) {
	for i := range run.Steps {
		if p := run.Steps[i].Point; slices.Contains(processes, p.Process) && Asks(p, stub) {
			steps = append(steps, i)
		}
	}
	return steps
}

// LastSample returns the content that a sample has at the end of a run, or nil if the sample does not exist then.
func LastSample(s *discover.Sample, run *engine.Trace) map[string]any {
	var last engine.Revision
	eachChange(run, func(_ string, c *engine.Change) {
		if isSample(s, c.Ref) {
			last = c.After
		}
	})
	if last == nil {
		return nil
	}
	return last.Content()
}
