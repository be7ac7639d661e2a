package runquery

import (
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
)

// This file finds the changes of which a controller has not learned.

// MissedEvent returns a watch event that a fault keeps from the cache at the time of a read, or nil. The later events of a
// watch wait behind a late one.
func MissedEvent(run []*suite.Operation, read *suite.Operation) *suite.Operation {
	return First(run, func(late *suite.Operation) bool {
		isUndelivered := late.At == 0 || late.At > read.At
		if !FeedsCache(late) || !HasFault(late) || late.Raised > read.At || !isUndelivered || late.Point.Kind != read.Object.Kind {
			return false
		}
		if late.IsEvent() && MayBeSameObject(late.Object, read.Object) {
			return true
		}
		return slices.ContainsFunc(run, func(w *suite.Operation) bool {
			return ChangesState(w) && w.At >= late.Raised && w.At <= read.At && MayBeSameObject(w.Object, read.Object)
		})
	})
}

// ReadWithoutOwnWrite returns a read from a cache that lacks a write of the same controller, and the late event of that write. The
// read counts only if its worker changes something before that event comes. Both results are nil if there is none.
func ReadWithoutOwnWrite(run []*suite.Operation) (read, late *suite.Operation) {
	for i, o := range slices.Backward(run) {
		if o.Point.Verb != suite.VerbRead || !o.Reconciles {
			continue
		}
		event := MissedEvent(run, o)
		if event == nil || !event.IsEvent() || !MayBeSameObject(event.Object, o.Object) {
			continue
		}
		write := WriterOf(run, event)
		isConsequence := func(w *suite.Operation) bool {
			return w.Worker == o.Worker && ChangesState(w) && w.Raised < event.Raised+event.Fault.Lasts()
		}
		if write != nil && write.Reconciles && write.Queue == o.Queue && slices.ContainsFunc(run[i:], isConsequence) {
			return o, event
		}
	}
	return nil, nil
}

// Misses reports whether a read or write of a controller lacks the effect of another write to its object.
func Misses(run []*suite.Operation, access, write *suite.Operation) bool {
	if write.At > access.At {
		return true
	}
	if access.Point.Verb != suite.VerbRead {
		return false
	}
	if late := MissedEvent(run, access); late != nil && write.At >= late.Raised {
		return true
	}
	return slices.ContainsFunc(run, func(event *suite.Operation) bool {
		isUndelivered := event.At == 0 || event.At > access.At
		isPending := event.IsEvent() && event.Raised <= access.At && isUndelivered
		return isPending && event.Object == write.Changes[0].Ref && WriterOf(run, event) == write
	})
}

// EditsSince returns the writes with which controllers have changed more than times after some moment.
func EditsSince(run []*suite.Operation, since time.Duration) []*suite.Operation {
	return Filter(run, func(o *suite.Operation) bool {
		return o.At >= since && !o.ByTest() && ChangesState(o) && changesMoreThanTimes(o)
	})
}

// UnheededChange returns a write of someone else that the last look of a worker at that object has missed, with that look. It
// prefers the write that has had a fault, and then the last one. Both results are nil if there is none.
func UnheededChange(run []*suite.Operation, worker string) (read, change *suite.Operation) {
	for _, w := range Filter(run, func(o *suite.Operation) bool { return ChangesState(o) && o.Worker != worker }) {
		look := Last(run, func(o *suite.Operation) bool {
			return o.Worker == worker && !o.IsWrite() && len(o.Stack) > 0 && MayBeSameObject(o.Object, w.Changes[0].Ref)
		})
		isPreferred := change == nil || !HasFault(change)
		if look != nil && isPreferred && Misses(run, look, w) {
			read = look
			change = w
		}
	}
	return read, change
}

// A LostDeletion is the deletion of an object that start-up code has read from a cache, and that a controller has never
// reconciled. An event handler that is added after a deletion hears nothing of the object.
type LostDeletion struct {
	Read, Deletion *suite.Operation
	// Queue names the controller that reconciles the deleted object in a passing run.
	Queue string
}

// LostDeletionIn asks for the passing run only if the failing one has such a read and a deletion. The result may be nil.
func LostDeletionIn(failing []*suite.Operation, passing func() []*suite.Operation) *LostDeletion {
	for _, deletion := range Filter(failing, isDeletion) {
		object := deletion.Changes[0].Ref
		read := Last(failing, func(o *suite.Operation) bool {
			return isReadAtStartUp(o) && !o.FindsNothing && MayBeSameObject(o.Object, object) && Misses(failing, o, deletion)
		})
		if read == nil {
			continue
		}
		for _, usual := range Filter(passing(), func(o *suite.Operation) bool { return o.Object == object && isOfOwnKey(o) }) {
			hasBegun := func(o *suite.Operation) bool {
				isEarlierWork := o.Reconciles && o.Queue == usual.Queue && o.Raised < deletion.At
				return isEarlierWork || o.Worker == usual.Worker
			}
			if !slices.ContainsFunc(failing, hasBegun) {
				return &LostDeletion{Read: read, Deletion: deletion, Queue: usual.Queue}
			}
		}
	}
	return nil
}

func isDeletion(o *suite.Operation) bool { return ChangesState(o) && o.Changes[0].After == nil }

// isReadAtStartUp matches the reads that the code under test makes outside any reconcile or event handler.
func isReadAtStartUp(o *suite.Operation) bool {
	isRead := o.Point.Verb == suite.VerbRead || o.Point.Verb == "list" || o.Point.Verb == "get"
	return isRead && !o.ByTest() && !o.Reconciles && !o.HandlesEvent && InCodeUnderTest(o.Stack)
}
