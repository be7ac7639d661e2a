package predict

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
)

// A deletion is the one change that a later reconcile may not see: the object is gone, or its handler has run already. So this
// file aims at the clean-up that follows each deletion of the user.

// disturbedDeletions returns the trials of all deletions, those of the last one first.
func (r *FaultFreeRun) disturbedDeletions() (all []trial) {
	actions := r.userActions()
	for i, deletion := range slices.Backward(actions) {
		if deletion.Point.Verb != "delete" {
			continue
		}
		all = append(all, r.restartAfter(deletion)...)
		for _, earlier := range slices.Backward(actions[:i]) {
			all = append(all, r.heldPast(deletion, earlier)...)
		}
	}
	return all
}

// restartAfter returns the trial that kills a process before it first acts on a deletion. The new process gets no event for it.
func (r *FaultFreeRun) restartAfter(deletion *userAction) []trial {
	isCrashBefore := func(e engine.Effect) bool {
		crash, isCrash := e.(fault.Crash)
		return isCrash && crash.When == fault.Before
	}
	for i := deletion.index + 1; i < len(r.Trace.Steps); i++ {
		s := &r.Trace.Steps[i]
		if s.Point.Process == engine.User || !r.MayFault(s) {
			continue
		}
		if crash := possibleFault(s, isCrashBefore); crash.Effect != nil {
			return []trial{{Schedule: fault.Schedule{crash}, aim: "a restart after " + deletion.Point.String()}}
		}
	}
	return nil
}

// heldPast returns trials that each hold one create of an earlier action until the clean-up after a deletion is over. Nothing then
// removes the object that arrives late. The last create comes first, because it delays the fewest others.
func (r *FaultFreeRun) heldPast(deletion, earlier *userAction) (all []trial) {
	for _, w := range slices.Backward(earlier.writes) {
		delay := deletion.At - w.At + reconcileTime
		if w.Point.Verb != "create" || delay > fault.LongestLag {
			continue
		}
		all = append(all, trial{
			Schedule: fault.Schedule{{Point: w.Point.String(), Delay: delay.Round(reconcileTime)}},
			aim:      Place(w) + " follows " + deletion.Point.String(),
			distance: distanceIf(changesAny(w, r.IsChecked)),
		})
	}
	return all
}
