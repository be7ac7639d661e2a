package faults

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
)

// relists returns schedules in which the processes under test learn of each deletion from a new list. Their handlers then
// get a tombstone in place of the object, which no other fault causes.
//
// together holds one schedule for all watches, or none if nothing is deleted. apart holds one schedule for each of several
// watches, because the first panic ends a run and hides the others.
func (g generator) relists(in windows) (together, apart []fault.Schedule) {
	place := map[string]int{}
	for s := range g.candidateSteps(0, in) {
		if !cause.IsDelivery(s) || s.Point.Detail != engine.Deleted {
			continue
		}
		watch := threadOf(s.Point)
		if _, known := place[watch]; !known {
			place[watch] = len(apart)
			apart = append(apart, nil)
		}
		apart[place[watch]] = append(apart[place[watch]], engine.Fault{Point: s.Point.String(), Effect: fault.Gone})
	}
	if len(apart) <= 1 {
		return apart, nil
	}
	return []fault.Schedule{slices.Concat(apart...)}, apart
}
