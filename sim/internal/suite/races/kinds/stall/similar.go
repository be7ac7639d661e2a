package stall

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/search/similar"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// similarStalls moves each stall of a saved schedule to nearby points. r is a run of that schedule which has surveyed them.
func similarStalls(saved races.Schedule, r *suite.SuiteResult, isUnapplied bool) (all []races.Schedule) {
	moves := similar.MovesIfApplied
	if isUnapplied {
		moves = similar.MovesIfUnapplied
	}
	for i, e := range saved.Entries {
		test := r.Test(e.Name)
		if test == nil || test.Sync == nil {
			continue
		}
		long := StallLimitsOf(test, r).Long
		for k, f := range e.Faults[:min(len(e.Faults), races.MaxMoved)] {
			point, isStall := wire.ParseSyncPoint(f.Point)
			if !isStall {
				continue
			}
			points := similarPoints(point, test, r)
			for _, other := range points[:min(len(points), moves+1)] {
				moved := slices.Clone(e.Faults)
				moved[k].Point = other.String()
				moved[k].Delay = max(f.Delay, long) // a sleep is no fix
				all = append(all, saved.WithFaults(i, moved))
			}
		}
	}
	if !isUnapplied { // an edit may have changed which case a select takes
		for n := uint64(1); n <= races.OtherSeeds; n++ {
			all = append(all, saved.Reseeded(n))
		}
	}
	return all
}

// similarPoints returns the points of a test that have a saved point's name, the nearest first. If the name is gone, it returns
// those that a search would try first.
func similarPoints(saved wire.SyncPoint, test *suite.TestRun, r *suite.SuiteResult) (points []wire.SyncPoint) {
	count := visitsOf(saved.Name, test)
	nearest := min(saved.N, count)
	for n := max(nearest-similar.MovesIfUnapplied, 1); n <= min(nearest+similar.MovesIfUnapplied, count); n++ {
		points = append(points, wire.SyncPoint{Name: saved.Name, N: n})
	}
	distance := func(p wire.SyncPoint) int { return max(p.N-saved.N, saved.N-p.N) }
	slices.SortStableFunc(points, func(a, b wire.SyncPoint) int { return distance(a) - distance(b) })
	survey := stallSurveyOf(test, r, withoutChange)
	if count > 0 || survey == nil {
		return points
	}
	for _, t := range survey.Spare {
		if !slices.Contains(points, t.SyncPoint) {
			points = append(points, t.SyncPoint)
		}
	}
	return points
}
