package probes

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/probes/world"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A missedChange is an object that someone has changed after the last reconcile of a key, with the read that sees the change.
type missedChange struct {
	*world.TrackedObject
	// read has no Operation if the controller reads through a lister, which no run records.
	read testOperation
}

var (
	pastOfChanges   = map[string]string{engine.Added: "created", engine.Modified: "changed", engine.Deleted: "deleted"}
	eventsOfChanges = map[string]string{engine.Added: "a creation", engine.Modified: "this update", engine.Deleted: "a deletion"}
)

// lostWakeUp returns nil unless a change that the controller has missed explains a late write. Without such a change, the
// write may follow from the time, or from a fake of the test.
//
// The rule ends with the probe's deletion. A test's own change is one that its author cares about, whereas the reaction to
// a deletion is often left to a resync, or to a controller that the test has not started.
func lostWakeUp(h *history, late *lateWrite) *RuleViolation {
	if h.hasBegun(wire.StepDelete, late.enqueue.Start) || onlyRewords(late.changes) {
		return nil
	}
	missed := slices.DeleteFunc(missedChanges(h, late), func(m missedChange) bool {
		return standsInForController(late.objects, m.TrackedObject) || overridesController(late, m.TrackedObject)
	})
	if len(missed) == 0 {
		return nil
	}
	m := missed[0]
	change := m.Last.Type
	if !m.IsGone() && m.Creation.At > late.key.lastReconcile { // the controller has missed the creation too
		change = engine.Added
	}
	v := &RuleViolation{
		Rule:   LostWakeUp,
		Object: late.Ref,
		Title:  fmt.Sprintf("nothing wakes the controller when %s is %s", one(m.Kind), pastOfChanges[change]),
		Effect: fmt.Sprintf("%v after %s is %s, nothing has enqueued the key %s, which has work to do",
			waited(m.Last.At, late), named(m.Ref), pastOfChanges[change], late.key.key),
		Fix:     missingWatch(h, late, m.Kind, eventsOfChanges[change]),
		Lines:   suite.LineAndCaller(late.Stack),
		Culprit: watchOf(late, m.Kind),
	}
	const only = "only when the probe enqueues the key, "
	if m.read.Operation == nil {
		v.Acts = []ObservedAct{h.observeWrite(only, late.RecordedWrite, describeChanges(late.changes))}
		return v
	}
	read := observeRead(m.read, "")
	read.Text = only + read.Text
	v.Acts = []ObservedAct{read, h.observeWrite("", late.RecordedWrite, describeChanges(late.changes))}
	v.Lines = suite.LineAndCaller(m.read.Stack)
	return v
}

// onlyRewords reports whether some changes leave every condition at its status, and change only its explanation.
func onlyRewords(changes []fieldChange) bool {
	return !slices.ContainsFunc(changes, func(c fieldChange) bool {
		isExplanation := strings.HasSuffix(c.path, "].message") || strings.HasSuffix(c.path, "].reason")
		return !isExplanation || !strings.Contains(c.path, ".conditions[")
	})
}

// overridesController reports whether someone has changed only the status or the finalizers of the object that a late write
// corrects. Those fields belong to the controller, whose predicate ignores their changes on purpose.
func overridesController(late *lateWrite, o *world.TrackedObject) bool {
	isOfUser := func(c fieldChange) bool {
		return !strings.HasPrefix(c.path, "status.") && !strings.HasPrefix(c.path, "metadata.finalizers[")
	}
	return o.Ref == late.Ref && !slices.ContainsFunc(changedFields(o.Last), isOfUser)
}

// missedChanges returns the changes that the reconcile of a late write has been the first of its key to see. Those of the
// objects that it reads by name come first, because a list may have had a selector.
func missedChanges(h *history, late *lateWrite) []missedChange {
	changed := late.objects.Where(func(o *world.TrackedObject) bool {
		if max(o.Last.At, h.deliveryOf(o.Last)) <= late.key.lastReconcile {
			return false
		}
		isOwnWrite := o.Last.Worker != "" && h.keyBefore(o.Last.Worker, late.enqueue.Start).queue == late.key.queue
		return !isOwnWrite && changedFields(o.Last) != nil
	})
	slices.SortStableFunc(changed, func(a, b *world.TrackedObject) int { return cmp.Compare(b.Last.At, a.Last.At) })
	var byName, byList []missedChange
	reads := h.readsOf(late.Worker, late.enqueue.Start, late.At+1)
	for _, o := range changed {
		for _, read := range reads {
			switch {
			case !covers(read.Object, o.Ref):
			case read.Object.Name == "":
				byList = append(byList, missedChange{o, read})
			default:
				byName = append(byName, missedChange{o, read})
			}
		}
	}
	missed := slices.Concat(byName, byList)
	usesCache := slices.ContainsFunc(reads, func(o testOperation) bool { return o.Point.Verb == suite.VerbRead })
	if len(missed) > 0 || usesCache {
		return missed
	}
	for _, o := range changed { // a lister may have returned any object that an informer has learned of
		if h.deliveryOf(o.Last) > 0 {
			missed = append(missed, missedChange{TrackedObject: o})
		}
	}
	return missed
}

// standsInForController reports whether the test plays a controller that envtest lacks, as when it writes the pods of a
// StatefulSet that the operator has created. In a cluster, the missing controller would then write the status of that
// StatefulSet, and so wake the key.
func standsInForController(objects *world.Inventory, o *world.TrackedObject) bool {
	isByController := o.Last.Actor == wire.ActorController
	return !isByController && slices.ContainsFunc(objects.Owners(o), func(owner *world.TrackedObject) bool {
		return owner.IsChild() && !objects.IsCustom(owner.Kind)
	})
}
