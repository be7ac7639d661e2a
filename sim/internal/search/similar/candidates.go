package similar

import (
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// A candidate is a scenario's schedule in which some faults have other points or longer delays.
type candidate struct {
	schedule []scenario.Fault
	// changed holds the indexes of those faults, in the order in which they were changed.
	changed []int
	// isLonger reports that a fault has a longer delay than in the scenario.
	isLonger bool
	// keepsOrder reports that the events of the timeline which have followed those faults wait for their delays.
	keepsOrder bool
	// distance is larger for a candidate that resembles the saved schedule less.
	distance int
}

// moved returns the candidates that move one more fault that has had no effect in r, the run of c. Faults move one at a time,
// because the point of the second may exist only after the first has had its effect, as a retry does.
func (c candidate) moved(r *run.Result, mayLengthen bool) []candidate {
	for i, f := range c.schedule {
		if slices.Contains(c.changed, i) || !slices.Contains(r.Unapplied, f.Point) {
			continue
		}
		var all []candidate
		for rank, point := range similarPoints(f.Fault, r) {
			there := c.at(i, point, rank)
			all = append(all, there)
			if !mayLengthen {
				continue
			}
			for step, delay := range longerDelays(f.Delay, point, r) {
				all = append(all, there.delayed(i, delay, step+1))
			}
		}
		if len(all) > 0 {
			return all
		}
	}
	return nil
}

// lengthened returns the candidates with longer delays at the faults that have had an effect in r, the run of c. Each delay
// grows alone, because the bug may need the others to end first, and then all grow together.
func (c candidate) lengthened(r *run.Result) (all []candidate) {
	var together []candidate
	for i, f := range c.schedule {
		step := stepOf(f, r)
		if step == nil {
			continue
		}
		for rank, delay := range longerDelays(f.Delay, step.Point, r) {
			all = append(all, c.delayed(i, delay, rank))
			if rank == len(together) {
				together = append(together, c)
			}
			together[rank] = together[rank].delayed(i, delay, rank)
		}
	}
	changesOne := func(other candidate) bool { return len(other.changed) == 1 }
	return append(all, slices.DeleteFunc(together, changesOne)...)
}

// renumbered returns the candidates that move a fault which has had an effect in r, the run of c, to a repetition of its
// request or event. A change that sends one more request gives the saved number to another one.
func (c candidate) renumbered(r *run.Result) (all []candidate) {
	for i, f := range c.schedule {
		step := stepOf(f, r)
		if step == nil {
			continue
		}
		for rank, point := range repetitions(step.Point, r) {
			there := c.at(i, point, rank+1)
			if longer := longerDelays(f.Delay, point, r); len(longer) > 0 {
				there = there.delayed(i, longer[0], 0)
			}
			all = append(all, there)
		}
	}
	return all
}

// lessOvertaken returns the candidate to try after an event of the timeline has overtaken a delay of c. The later events first
// wait for the delay. Those without a fixed time cannot, so the delays are then halved until they fit.
func (c candidate) lessOvertaken() []candidate {
	if !c.keepsOrder {
		c.keepsOrder = true
		return []candidate{c}
	}
	if c.longestDelay() <= 2*shortestDelay {
		return nil
	}
	for _, i := range c.changed {
		c = c.delayed(i, c.schedule[i].Delay/2, 0)
	}
	return []candidate{c}
}

// longestDelay counts only the faults that a candidate has changed.
func (c candidate) longestDelay() (longest time.Duration) {
	for _, i := range c.changed {
		longest = max(longest, c.schedule[i].Delay)
	}
	return longest
}

// at returns a copy of c that has the fault with an index at another point.
func (c candidate) at(index int, point engine.Point, distance int) candidate {
	c = c.changing(index, distance)
	c.schedule[index].Point = point.String()
	return c
}

// delayed returns a copy of c in which the fault with an index has a longer delay.
func (c candidate) delayed(index int, delay time.Duration, distance int) candidate {
	c = c.changing(index, distance)
	c.schedule[index].Delay = delay
	c.isLonger = true
	return c
}

func (c candidate) changing(index, distance int) candidate {
	c.schedule = slices.Clone(c.schedule)
	if !slices.Contains(c.changed, index) {
		c.changed = append(slices.Clone(c.changed), index)
	}
	c.distance += distance
	return c
}

// appliesIn reports whether the fault that was changed last has had an effect in the candidate's run.
func (c candidate) appliesIn(r *run.Result) bool {
	last := c.schedule[c.changed[len(c.changed)-1]]
	return !slices.Contains(r.Unapplied, last.Point)
}
