package nearby

import (
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/run"
	"github.com/vmreplay/vmreplay/sim/story"
)

// longDelay replaces the shorter delays of a saved finding. Shrinking has left the shortest delay that showed the bug, and
// changed code may need more.
const longDelay = time.Second

// A candidate is a scenario's schedule in which some faults have other points.
type candidate struct {
	schedule []story.Fault
	// moved holds the indexes of those faults, in the order in which they were moved.
	moved []int
	// distance is larger for a candidate that resembles the saved schedule less.
	distance int
}

// next returns the candidates that move one more fault, given the run of c. Faults move one at a time, because the point of
// the second may exist only after the first has had its effect, as a retry does.
func (c candidate) next(r *run.Result) []candidate {
	for i, f := range c.schedule {
		if slices.Contains(c.moved, i) || !slices.Contains(r.Unapplied, f.Point) {
			continue
		}
		var all []candidate
		for rank, point := range similarPoints(f.Fault, r) {
			f.Point = point.String()
			all = append(all, c.with(i, f, rank))
			if r.Story.Grace > 0 && f.Delay > 0 && f.Delay < longDelay {
				longer := f
				longer.Delay = longDelay
				all = append(all, c.with(i, longer, rank+1))
			}
		}
		if len(all) > 0 {
			return all
		}
	}
	return nil
}

// with returns a copy of c that has another fault at an index.
func (c candidate) with(index int, f story.Fault, distance int) candidate {
	schedule := slices.Clone(c.schedule)
	schedule[index] = f
	return candidate{schedule: schedule, moved: append(slices.Clone(c.moved), index), distance: c.distance + distance}
}

// appliesIn reports whether the fault that was moved last has had an effect in the candidate's run.
func (c candidate) appliesIn(r *run.Result) bool {
	last := c.schedule[c.moved[len(c.moved)-1]]
	return !slices.Contains(r.Unapplied, last.Point)
}

func (c candidate) longestDelay() time.Duration {
	var longest time.Duration
	for _, i := range c.moved {
		longest = max(longest, c.schedule[i].Delay)
	}
	return longest
}
