package probes

import (
	"fmt"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/probes/world"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A lateWrite is a write that an idle controller has made only because the probe has enqueued its key.
type lateWrite struct {
	suite.RecordedWrite
	changes []fieldChange
	// enqueue is the step, and key and objects are the state before that step.
	enqueue suite.ProbeStepRun
	key     keyState
	objects *world.Inventory
}

// stepsOfCheck counts the two enqueues of a check, each with its wait.
const stepsOfCheck = 4

// lateWritesIn applies the rules UnwatchedChild and LostWakeUp after each enqueue.
func lateWritesIn(h *history) (all []RuleViolation) {
	for i, step := range h.Steps {
		if step.Step != wire.StepEnqueue || i+stepsOfCheck > len(h.Steps) {
			continue
		}
		late := firstLateWrite(h, step, h.Steps[i+2].Start, h.Steps[i+3].End)
		if late == nil {
			continue
		}
		v := unwatchedChild(h, late)
		if v == nil {
			v = lostWakeUp(h, late)
		}
		if v != nil {
			v.At = late.At
			v.After = step.After
			v.IsBeforeDeletion = !h.hasBegun(wire.StepDelete, step.Start)
			all = append(all, *v)
		}
	}
	return all
}

// firstLateWrite returns the first write after an enqueue that means something, because the later ones may follow from it.
// It returns nil if there is none, or if the controller would have made that write by itself. The second enqueue lasts
// from the time again to the time end.
func firstLateWrite(h *history, enqueue suite.ProbeStepRun, again, end time.Duration) *lateWrite {
	all := writesAfter(h, enqueue, again, end)
	if len(all) == 0 {
		return nil
	}
	late := all[0]
	if !late.needsEnqueue() || wasUnsettled(h, enqueue) {
		return nil
	}
	late.objects = h.objectsBefore(enqueue.Start)
	return late
}

// needsEnqueue reports whether a controller has made the write for a key that was idle, with no requeue pending.
func (w *lateWrite) needsEnqueue() bool {
	return w.Actor == wire.ActorController && w.Worker != "" && !w.key.isBusy && w.key.lastReconcile > 0
}

// writesAfter returns the writes after an enqueue that the second enqueue does not repeat, without their field objects.
func writesAfter(h *history, enqueue suite.ProbeStepRun, again, end time.Duration) (all []*lateWrite) {
	isRepeated := map[string]bool{}
	for _, w := range h.writesBetween(again, end) {
		for _, c := range changedFields(w) {
			isRepeated[placeOfChange(w, c)] = true
		}
	}
	for _, w := range h.writesBetween(enqueue.Start, again) {
		changes := slices.DeleteFunc(changedFields(w), func(c fieldChange) bool { return isRepeated[placeOfChange(w, c)] })
		if len(changes) > 0 {
			all = append(all, &lateWrite{RecordedWrite: w, changes: changes, enqueue: enqueue, key: h.keyBefore(w.Worker, enqueue.Start)})
		}
	}
	return all
}

// placeOfChange is equal for two writes that change one field of one object, and for two creations by one line.
func placeOfChange(w suite.RecordedWrite, c fieldChange) string {
	if c.path == "" {
		return fmt.Sprint(w.Ref.Kind, w.Type, suite.LineAndCaller(w.Stack))
	}
	return fmt.Sprint(w.Ref, c.path)
}

// wasUnsettled reports whether an object has changed so shortly before an enqueue that the write's
// watch event may have started the reconcile.
func wasUnsettled(h *history, enqueue suite.ProbeStepRun) bool {
	const eventLatency = 10 * time.Millisecond
	return len(h.writesBetween(enqueue.Start-eventLatency, enqueue.Start)) > 0
}

// missingWatch says how to make a controller notice the objects of a kind. what names the event that it has missed.
func missingWatch(h *history, late *lateWrite, kind, what string) string {
	controller := controllerOf(late.key.queue)
	if !hasEverWoken(h, late, kind) {
		return fmt.Sprintf("no event of %s has enqueued a key of %s: add a watch of that kind, or let the existing one pass %s", one(kind), controller, what)
	}
	return fmt.Sprintf("other events of %s have enqueued keys of %s: check that the predicate and the handler of that watch pass %s", one(kind), controller, what)
}

// hasEverWoken reports whether a key has entered the queue of a late write in the instant of a watch event of some kind.
func hasEverWoken(h *history, late *lateWrite, kind string) bool {
	enters := func(o suite.QueueOperation) bool { // a handler may add its keys with a delay
		return o.Queue == late.key.queue && o.Op != protocol.QueueGet && o.Op != protocol.QueueDone
	}
	return slices.ContainsFunc(h.operationsBetween(0, late.enqueue.Start), func(o testOperation) bool {
		return o.IsEvent() && o.Object.Kind == kind && slices.ContainsFunc(h.queuesBetween(o.At, o.At+1), enters)
	})
}

// watchOf returns RuleViolation.Culprit for a missing watch.
func watchOf(late *lateWrite, kind string) string {
	if late.key.queue == "" { // several queues may lack a name
		return ""
	}
	return "the watch of " + kind + " in " + controllerOf(late.key.queue)
}

// waited says for how long nothing has happened between a change and the enqueue.
func waited(since time.Duration, late *lateWrite) time.Duration {
	return (late.enqueue.Start - since).Round(time.Second)
}
