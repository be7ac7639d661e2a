package predict

import (
	"fmt"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
)

// reconcileTime outlasts a reconcile that meets no fault.
const reconcileTime = time.Second

// staleReads returns trials that each hold a watch event until a reconcile that the event does not start has made its write.
func (r *FaultFreeRun) staleReads() (all []trial) {
	steps, woken := r.Trace.Steps, r.wokenWorkers()
	writers := map[engine.Ref]*engine.Step{}
	var writes []*engine.Step
	for i := range steps {
		if r.isWrite(&steps[i]) {
			writes = append(writes, &steps[i])
		}
	}
	for i := range steps {
		s := &steps[i]
		for _, c := range s.Changes {
			writers[c.Ref] = s
		}
		for len(writes) > 0 && writes[0].Raised < s.At {
			writes = writes[1:]
		}
		writer := writers[objectOf(s)]
		if s.Point.Verb != engine.VerbDeliver || writer == nil || !r.MayFault(s) {
			continue
		}
		if later := r.overtaker(s, woken[i], writes); later != nil {
			all = append(all, r.staleRead(s, writer, later))
		}
	}
	slices.Reverse(all) // a check is mostly about the last action
	return all
}

// overtaker returns the first of some later writes that a delay of an event can precede, and that changes the event's object or a
// checked one. The reconciles of the workers that the event wakes would be just as late.
func (r *FaultFreeRun) overtaker(event *engine.Step, woken []string, writes []*engine.Step) *engine.Step {
	isRelevant := func(ref engine.Ref) bool { return ref == objectOf(event) || r.IsChecked(ref) }
	for _, w := range writes {
		gap := w.At - event.At
		if gap+2*reconcileTime > fault.LongestLag {
			break
		}
		isWokenByIt := gap < reconcileTime && slices.Contains(woken, w.Worker)
		if w.Point.Process == event.Point.Process && !isWokenByIt && changesAny(w, isRelevant) {
			return w
		}
	}
	return nil
}

func (r *FaultFreeRun) staleRead(event, writer, later *engine.Step) trial {
	object := objectOf(event)
	isSameObject := changesAny(later, func(ref engine.Ref) bool { return ref == object })
	isOwnWrite := writer.Point.Process == event.Point.Process
	changesPresence := event.Point.Detail != engine.Modified // code asks whether an object exists before it reads any field
	return trial{
		Schedule: fault.Schedule{{Point: event.Point.String(), Delay: (later.At - event.At).Truncate(time.Second) + 2*reconcileTime}},
		aim:      fmt.Sprintln(event.Point.Kind, event.Point.Detail, Place(writer), Place(later)),
		distance: distanceIf(changesAny(later, r.IsChecked)) + distanceIf(isSameObject) + distanceIf(isOwnWrite) + distanceIf(changesPresence),
	}
}

// wokenWorkers returns the workers whose keys are enqueued after each step, by the index of that step.
func (r *FaultFreeRun) wokenWorkers() map[int][]string {
	workers := map[[3]string]string{}
	for _, n := range r.Trace.Notes {
		if n.Op == protocol.QueueGet {
			workers[[3]string{n.Process, n.Source, n.Key}] = n.Worker
		}
	}
	all := map[int][]string{}
	for _, n := range r.Trace.Notes {
		if n.Op == protocol.QueueAdd {
			all[n.After-1] = append(all[n.After-1], workers[[3]string{n.Process, n.Source, n.Key}])
		}
	}
	return all
}
