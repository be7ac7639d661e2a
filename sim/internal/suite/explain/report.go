package explain

import (
	"net/http"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A FailureReport explains the first failure of a test. Its times count from the start of the suite, as those of
// vmreplay show and its flag --at do. Its files are relative to the module.
type FailureReport struct {
	// Place is the failed assertion, and Message is what that assertion has printed.
	Place   wire.StackLine
	Message string
	// Start is the time at which the test begins, and At the time at which it fails.
	Start, At time.Duration
	// Last is the test's own last read or write. It is nil if there is none, or if the test has called a reconciler since.
	Last *APIAccess
	// IsAbsent reports that nothing has ever created the object of Last.
	IsAbsent bool
	// IsUnused reports that only tests have written that object, and that the code under test has not asked for it during the test.
	IsUnused bool
	// Finalizers are those that keep the object of Last from being deleted.
	Finalizers []string
	// Writes holds the last change of that object. If the test has made it, the last change by other code precedes it.
	// If it changes only the status, a controller's last change of the rest precedes it.
	Writes []APIAccess
	// DirectCall holds the last accesses of a reconciler that the test has called itself.
	DirectCall []APIAccess
	// Keys begins with the key that is most likely at fault.
	Keys []KeyOutcome
	// Unheeded is the test's last write, if controllers run and none has enqueued a key or written anything since.
	Unheeded *UnheededWrite
	// Refusal is the refused request from which the failure most likely follows, or nil.
	Refusal *Refusal
	// Refused holds the other requests that the API server has refused, and that have not succeeded later.
	Refused []APIAccess
	// Names holds the namespaces, names and UIDs of the test's objects that occur in Refusal or in the error of a key.
	Names []string
}

// A Refusal is a request that the API server has refused or does not serve, and that has not succeeded later.
type Refusal struct {
	APIAccess
	// OnlyPrecedes reports that nothing ties the request to the failure, except that a controller's error follows it.
	OnlyPrecedes bool
	// MayBeUnrelated reports that the request only concerns an object or a namespace of the test, and that no error follows it.
	MayBeUnrelated bool
}

// failingKey returns the first key whose last reconcile has returned an error, or nil.
func (r *FailureReport) failingKey() *KeyOutcome {
	i := slices.IndexFunc(r.Keys, func(k KeyOutcome) bool { return k.Error != "" })
	if i < 0 {
		return nil
	}
	return &r.Keys[i]
}

// An APIAccess is a request, or a read from a cache.
type APIAccess struct {
	Verb, Subresource string
	// Object has no name for a list.
	Object engine.Ref
	// Path takes the place of Object if the request is for no resource that the API server has, as a health probe is.
	Path string
	At   time.Duration
	// Actor is wire.ActorTest, wire.ActorController or a fake. A reconciler that the test calls counts as a controller.
	Actor string
	// Queue names the controller whose reconcile makes the access. It may be empty.
	Queue string
	Stack []wire.StackLine
	// Status is 0 for a read from a cache, and for a request that has no response yet.
	Status int
	// Reason is the message with which the API server has refused the request.
	Reason string
	// FollowsDeletion reports that the object of a read from a cache was deleted before the read.
	FollowsDeletion bool
	// Change is engine.Added, Modified or Deleted, or empty if nothing has changed. Fields describes a modification.
	Change, Fields string
}

// A KeyOutcome is what has become of one key of a work queue.
type KeyOutcome struct {
	Queue, Key string
	// State is empty if the key was not enqueued during the test. Fate describes that state in a sentence.
	State check.State
	Fate  string
	// Error is what the last finished reconcile has returned. Repeats counts the key's reconciles with that error.
	Error   string
	Repeats int
	// Unchanging counts the reconciles that have begun since the key's last change of an object.
	Unchanging int
	// Accesses are the last ones of the last reconcile.
	Accesses []APIAccess
	// Unheeded holds later writes that have not enqueued the key.
	Unheeded []UnheededWrite
}

// An UnheededWrite is a change that has not caused a reconcile.
type UnheededWrite struct {
	APIAccess
	// IsWatched reports that some controller watches the object's kind, and IsDelivered that one has received the event.
	IsWatched, IsDelivered bool
}

// HasInvalidObject reports whether the report shows a request that the API server has rejected as invalid.
func (r *FailureReport) HasInvalidObject() bool {
	all := slices.Concat(r.DirectCall, r.Refused)
	if r.Last != nil {
		all = append(all, *r.Last)
	}
	if r.Refusal != nil {
		all = append(all, r.Refusal.APIAccess)
	}
	for _, k := range r.Keys {
		all = append(all, k.Accesses...)
	}
	return slices.ContainsFunc(all, func(a APIAccess) bool { return a.Status == http.StatusUnprocessableEntity })
}
