package histories

import (
	"context"
	"errors"
	"fmt"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/workload"
)

// shrink returns the simplest version of h that it finds within limit runs for which keeps is true, and
// the result of its run. r is the result of h.
func (s *Subject) shrink(ctx context.Context, h workload.History, r *sim.Result, limit int, keeps func(workload.History, *sim.Result) bool) (workload.History, *sim.Result, error) {
	tried, shapes := map[string]bool{}, map[string]bool{}
	for smaller := true; smaller; {
		smaller = false
		for candidate := range h.Smaller() {
			script := candidate.Script(&s.Target)
			key := fmt.Sprint(script.Initial, script.Objects, script.Events)
			if script.Unusable || tried[key] || len(candidate.Steps)+len(candidate.Initial) == 0 { // that was the first history
				continue
			}
			// If creating the object with these fields was not enough, it is not with smaller values either.
			shape := fmt.Sprint(script.Name, candidate.Paths())
			if shapes[shape] && len(candidate.Steps) == 0 && len(h.Steps) > 0 {
				continue
			}
			// A time limit lets shrinking finish, so that a longer search only adds findings.
			if tried[key], shapes[shape] = true, true; len(tried) > limit || errors.Is(ctx.Err(), context.Canceled) {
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
