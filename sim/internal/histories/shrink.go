package histories

import (
	"context"
	"fmt"
	"iter"
	"maps"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/stop"
	"github.com/vmreplay/vmreplay/sim/internal/workload"
)

// shrink returns the simplest version of h that it finds within limit runs for which keeps is true, and
// the result of its run. r is the result of h.
func (s *Subject) shrink(ctx context.Context, h workload.History, r *sim.Result, limit int, keeps func(workload.History, *sim.Result) bool) (workload.History, *sim.Result, error) {
	tried := candidates{subject: s, keys: map[string]bool{}, shapes: map[string]bool{}}
	for smaller := true; smaller; {
		smaller = false
		s.expect(func(yield func(workload.History) bool) {
			ahead := candidates{s, maps.Clone(tried.keys), maps.Clone(tried.shapes)}
			ahead.smallerThan(h, limit)(yield)
		})
		for candidate := range tried.smallerThan(h, limit) {
			if stop.Hurried(ctx) {
				return h, r, nil
			}
			result, err := s.host.Run(candidate)
			if err != nil {
				return h, r, err
			}
			if smaller = keeps(candidate, result); smaller {
				h, r = candidate, result
				break
			}
		}
	}
	return h, r, nil
}

// candidates records the histories that shrinking has tried.
type candidates struct {
	subject      *Subject
	keys, shapes map[string]bool
}

// smallerThan yields and records the simpler versions of h that are worth a run, until there have been limit.
func (c *candidates) smallerThan(h workload.History, limit int) iter.Seq[workload.History] {
	return func(yield func(workload.History) bool) {
		for candidate := range h.Smaller() {
			script := candidate.Script(&c.subject.Target)
			key := fmt.Sprint(script.Initial, script.Objects, script.Events)
			if script.Unusable || c.keys[key] || len(candidate.Steps)+len(candidate.Initial) == 0 { // that was the first history
				continue
			}
			// If creating the object with these fields was not enough, it is not with smaller values either.
			shape := fmt.Sprint(script.Name, candidate.Paths())
			if c.shapes[shape] && len(candidate.Steps) == 0 && len(h.Steps) > 0 {
				continue
			}
			if c.keys[key], c.shapes[shape] = true, true; len(c.keys) > limit || !yield(candidate) {
				return
			}
		}
	}
}
