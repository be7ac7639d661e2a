package request

import (
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/search/similar"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/planning"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/runquery"
)

// similarSchedules returns the schedules that resemble a saved one, whose run is r: with longer delays, with a write that keeps failing,
// with each fault at similar operations, and with other seeds if the schedule depends on chance.
func similarSchedules(saved races.Schedule, r *suite.SuiteResult, isUnapplied bool) (all []races.Schedule) {
	add := func(s races.Schedule) { all = append(all, s) }
	waits := r.Test(saved.Last().Name).Waits
	long := planning.LimitsOf(waits).Long
	longer := saved.WithDelays(func(d time.Duration) time.Duration { return max(d, long) })
	if saved.TotalDelay() > 0 && !isUnapplied {
		add(saved.WithDelays(func(d time.Duration) time.Duration { return max(d, min(3*d, long)) }))
		add(longer)
		if _, longest, _ := planning.RoomForDelays(waits); len(saved.Faults()) == 1 && longest > long { // a sleep is no fix
			add(saved.WithDelays(func(time.Duration) time.Duration { return longest }))
		}
	}
	if failed := runquery.Last(r.Test(saved.Last().Name).Operations, func(o *suite.Operation) bool { return suite.IsError(o.Fault) }); failed != nil {
		again, point := saved, failed.Point // neither is a single retry
		for range maxFailedWrites - 1 {
			point.N++
			again = again.WithFault(engine.Fault{Point: point.String(), Effect: failed.Fault.Effect})
		}
		add(again)
	}
	moves := similar.MovesIfApplied
	if isUnapplied {
		moves = similar.MovesIfUnapplied
	}
	for i, e := range longer.Entries {
		for k, f := range e.Faults[:min(len(e.Faults), races.MaxMoved)] {
			others := similarOperations(f, r.Test(e.Name))
			for _, o := range others[:min(len(others), moves)] {
				moved := slices.Clone(e.Faults)
				moved[k].Point = o.Point.String()
				add(longer.WithFaults(i, moved))
				if together := movedTogether(e.Faults, f, o); isUnapplied && len(e.Faults) > 1 && !slices.Equal(together, moved) && !slices.Equal(together, e.Faults) {
					add(longer.WithFaults(i, together))
				}
			}
		}
	}
	if len(saved.Unapplied(r)) > 1 {
		add(withAllMoved(longer, r))
	}
	if saved.Goroutines != 0 || len(saved.Faults()) == 0 {
		for i := uint64(1); i <= similar.MovesIfUnapplied; i++ {
			add(saved.Reseeded(i))
		}
	}
	return all
}

// withAllMoved moves each fault that the run has not come to, to its most similar free operation. A race may need several
// faults with different names, as when the updates of two kinds are now patches.
func withAllMoved(s races.Schedule, r *suite.SuiteResult) races.Schedule {
	for i, e := range s.Entries {
		test := r.Test(e.Name)
		moved := slices.Clone(e.Faults)
		isFree := func(o *suite.Operation) bool { return !races.HasPoint(moved, o.Point.String()) }
		for k, f := range e.Faults {
			nearest := runquery.First(similarOperations(f, test), isFree)
			if nearest != nil && !races.HasPoint(test.Faults, f.Point) {
				moved[k].Point = nearest.Point.String()
			}
		}
		s = s.WithFaults(i, moved)
	}
	return s
}

// movedTogether gives the name of an operation to all faults whose points have the name of f's. They keep their numbers.
// A race may need several of them, as when an update that has failed twice is now a patch.
func movedTogether(all []engine.Fault, f engine.Fault, to *suite.Operation) []engine.Fault {
	name, _, _ := strings.Cut(f.Point, " #")
	moved := slices.Clone(all)
	for i, other := range all {
		if number, hasName := strings.CutPrefix(other.Point, name+" #"); hasName {
			moved[i].Point = to.Point.Name() + " #" + number
		}
	}
	return moved
}

// similarOperations returns the other operations of a test, which may be nil, that could take a fault. They have the fault's sender
// and kind, and those that also have its name come first. If the fault has not applied, operations on other kinds follow.
func similarOperations(f engine.Fault, t *suite.TestRun) []*suite.Operation {
	if t == nil {
		return nil
	}
	hasName := func(o *suite.Operation) bool { return strings.HasPrefix(f.Point, o.Point.Name()+" #") }
	all := slices.DeleteFunc(runquery.Filter(t.Operations, runquery.Resembles(f)), runquery.HasFault)
	all = append(runquery.Filter(all, hasName), runquery.Filter(all, func(o *suite.Operation) bool { return !hasName(o) })...)
	if races.HasPoint(t.Faults, f.Point) {
		return all
	}
	return append(all, onOtherKinds(f, t)...)
}

// onOtherKinds returns the operations that would resemble a fault's if they had its kind. The first of each name come first.
func onOtherKinds(f engine.Fault, t *suite.TestRun) []*suite.Operation {
	all := runquery.Filter(t.Operations, func(o *suite.Operation) bool {
		areBothWrites := o.IsWrite() && engine.IsWrite(f.Verb())
		sameType := o.Point.Verb == f.Verb() || areBothWrites
		takesFault := !runquery.HasFault(o) && o.Allows(f)
		return o.Point.Process == f.Process() && sameType && takesFault && !runquery.Resembles(f)(o)
	})
	slices.SortStableFunc(all, func(a, b *suite.Operation) int { return a.Point.N - b.Point.N })
	return all
}
