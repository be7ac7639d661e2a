package predict

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
)

// A FaultFreeRun is a run without faults, with what a search knows about it.
type FaultFreeRun struct {
	// Trace should have call stacks. Without them, all requests with one name count as one place.
	Trace *engine.Trace
	// MayFault reports whether a step is the user's or that of a process under test, and may get a fault.
	MayFault func(*engine.Step) bool
	// IsChecked reports whether some check reads an object.
	IsChecked func(engine.Ref) bool
}

// A trial is a schedule with the order that it is to cause.
type trial struct {
	fault.Schedule
	// aim names that order by its source lines. Trials with the same aim are interchangeable.
	aim string
	// distance is 0 if the trial is about an object that a check reads, and larger the less it has to do with one.
	distance int
}

// maxPerType bounds the trials of each type, so that a long run does not keep the other phases of a search waiting.
const maxPerType = 32

// Schedules returns the predicted schedules, the most promising first.
func (r *FaultFreeRun) Schedules() []fault.Schedule {
	reads, writes := r.failedRequests()
	return Alternate(best(r.movedActions()), best(r.staleReads()), best(reads), best(writes), best(r.disturbedDeletions()))
}

// best returns the first trial of each aim, the nearest to a check first.
func best(trials []trial) (all []fault.Schedule) {
	slices.SortStableFunc(trials, func(a, b trial) int { return cmp.Compare(a.distance, b.distance) })
	isCovered := map[string]bool{}
	for _, t := range trials {
		if !isCovered[t.aim] && len(all) < maxPerType {
			isCovered[t.aim] = true
			all = append(all, t.Schedule)
		}
	}
	return all
}

// Alternate returns the first element of each list, then the second of each, and so on.
func Alternate[E any](lists ...[]E) (all []E) {
	for i, isLeft := 0, true; isLeft; i++ {
		isLeft = false
		for _, list := range lists {
			if i < len(list) {
				all = append(all, list[i])
				isLeft = true
			}
		}
	}
	return all
}

// Place names the place in the source that makes the request of a step. It is the call stack with the verb and the kind, because
// one helper function often makes the requests of many callers.
func Place(s *engine.Step) string {
	if s.Exchange == nil || len(s.Exchange.Callers) == 0 {
		return s.Point.Name()
	}
	return fmt.Sprintln(s.Point.Process, s.Point.Verb, s.Point.Kind, s.Point.Detail, s.Exchange.Callers)
}

func objectOf(s *engine.Step) engine.Ref { return engine.ParseKey(s.Point.Kind, s.Point.Object) }

// changesAny reports whether a step changes an object that satisfies is.
func changesAny(s *engine.Step, is func(engine.Ref) bool) bool {
	return slices.ContainsFunc(s.Changes, func(c engine.Change) bool { return is(c.Ref) })
}

// isWrite reports whether a step is a change that a process under test makes, and that may get a fault.
func (r *FaultFreeRun) isWrite(s *engine.Step) bool {
	return len(s.Changes) > 0 && fault.IsInFlight(s.Point) && r.MayFault(s)
}

// distanceIf returns 0 if a trial is near a check, and else 1.
func distanceIf(isNear bool) int {
	if isNear {
		return 0
	}
	return 1
}
