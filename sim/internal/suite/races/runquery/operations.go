package runquery

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// MayBeSameObject reports whether two operations may concern the same object.
func MayBeSameObject(a, b engine.Ref) bool {
	agree := func(x, y string) bool { return x == y || x == "" || y == "" }
	return a.Kind == b.Kind && agree(a.Namespace, b.Namespace) && agree(a.Name, b.Name)
}

// WriterOf returns the write that a watch event reports, or nil.
func WriterOf(run []*suite.Operation, event *suite.Operation) *suite.Operation {
	return Last(run, func(w *suite.Operation) bool {
		return w.At <= event.Raised && slices.ContainsFunc(w.Changes, func(c engine.Change) bool { return c.Ref == event.Object })
	})
}

// This file answers questions about one recorded run of a test. compare.go and states.go compare two runs.

// First returns the first matching operation, or nil.
func First(all []*suite.Operation, m OperationMatcher) *suite.Operation {
	if i := slices.IndexFunc(all, m); i >= 0 {
		return all[i]
	}
	return nil
}

// Last returns the last matching operation, or nil.
func Last(all []*suite.Operation, m OperationMatcher) *suite.Operation {
	for _, o := range slices.Backward(all) {
		if m(o) {
			return o
		}
	}
	return nil
}

// Filter returns the matching operations.
func Filter(all []*suite.Operation, m OperationMatcher) []*suite.Operation {
	return slices.DeleteFunc(slices.Clone(all), func(o *suite.Operation) bool { return !m(o) })
}

// IsTestRequest matches what the test sends to the API server, and not what it reads from a cache.
func IsTestRequest(o *suite.Operation) bool { return o.ByTest() && o.Point.Verb != suite.VerbRead }

// HasFault matches the operations that have had a fault.
func HasFault(o *suite.Operation) bool { return o.Fault.Point != "" }

// ChangesState matches the writes that have changed something other than an Event or a Lease.
func ChangesState(o *suite.Operation) bool {
	return len(o.Changes) > 0 && !state.IsHeartbeat(o.Object, nil)
}

// DeletesAnOwner reports whether the garbage collector would have anything to do.
func DeletesAnOwner(all []*suite.Operation) bool {
	var owners, deleted []string
	for _, o := range all {
		for _, c := range o.Changes {
			content := cmp.Or(c.After, c.Before).Content()
			owners = append(owners, jsonobj.OwnerUIDs(content)...)
			if object := (unstructured.Unstructured{Object: content}); c.After == nil || object.GetDeletionTimestamp() != nil {
				deleted = append(deleted, string(object.GetUID()))
			}
		}
	}
	return slices.ContainsFunc(deleted, func(uid string) bool { return slices.Contains(owners, uid) })
}

// AcceptedWrites returns the test's own writes that have changed something.
func AcceptedWrites(t *suite.TestRun) []*suite.Operation {
	return Filter(t.Operations, func(o *suite.Operation) bool { return o.ByTest() && ChangesState(o) })
}

// RejectedWrite returns the test's last operation if that is a write which the API server has rejected.
func RejectedWrite(t *suite.TestRun) *suite.Operation {
	if o := Last(t.Operations, ByTest); o != nil && o.IsWrite() && o.Status >= http.StatusBadRequest {
		return o
	}
	return nil
}

// FailedRead returns the read whose result a failed assertion has judged. It returns nil if the assertion is about
// something else: the test has written since, or the read belongs to a helper that has returned and waited for itself.
func FailedRead(t *suite.TestRun) *suite.Operation {
	o := Last(t.Operations, ByTest)
	if o == nil || o.IsWrite() || len(o.Stack) == 0 {
		return nil
	}
	isAround := func(f wire.StackLine) bool {
		return f.File == o.Stack[0].File && suite.TopFunction(f) == suite.TopFunction(o.Stack[0])
	}
	if slices.ContainsFunc(t.Failure.Stack, isAround) {
		return o
	}
	i := slices.IndexFunc(o.Stack, func(f wire.StackLine) bool { return slices.Index(t.Failure.Stack, f) == 0 })
	if i < 0 {
		return nil
	}
	judged := *o // as in Expect(get(name)), where the getter is not at fault
	judged.Stack = o.Stack[i:]
	return &judged
}

// ExhaustedWait returns for how long a test has repeated the read at which it fails, or 0 if that is below its shortest limit.
// The limit must come from a passing run, because a run that ends at its failure reports none.
func ExhaustedWait(t *suite.TestRun, limit time.Duration) time.Duration {
	if FailedRead(t) == nil || limit == 0 {
		return 0
	}
	own := Filter(t.Operations, ByTest)
	final := own[len(own)-1]
	since := final.Raised
	for _, o := range slices.Backward(own) {
		if !slices.Equal(o.Stack, final.Stack) {
			break
		}
		since = o.Raised
	}
	if since == final.Raised || t.End-since < limit {
		return 0
	}
	return t.End - since
}

// DelaysAWrite reports whether a test whose own requests are late makes any write later for it.
func DelaysAWrite(t *suite.TestRun) bool {
	late, write := First(t.Operations, HasFault), Last(t.Operations, IsTestWrite)
	if write == nil {
		return false
	}
	return late == nil || write.Raised > late.Raised || write.Fault.Delay > 0
}

// QuietSince returns the time at which the last fault of the controllers and the last write of the test were over.
func QuietSince(t *suite.TestRun) time.Duration {
	since := t.Start
	if t.LateStart != nil {
		since = t.LateStart.At
	}
	for _, o := range t.Operations {
		if o.ByTest() && ChangesState(o) {
			since = max(since, o.At)
		} else if HasFault(o) && !o.ByTest() {
			since = max(since, o.Raised+o.Fault.Lasts())
		}
	}
	return since
}

// OperationsUntilFailure returns the test's own operations without those of its clean-up.
func OperationsUntilFailure(t *suite.TestRun) []*suite.Operation {
	return Filter(t.Operations, func(o *suite.Operation) bool { return o.ByTest() && o.Raised <= t.End })
}

// FromSameLines matches the operations that have the stack of another.
func FromSameLines(o *suite.Operation) OperationMatcher {
	return func(other *suite.Operation) bool { return slices.Equal(other.Stack, o.Stack) }
}

// FailsInPoll reports whether the failed assertion has itself repeated a read, as Eventually and Consistently do.
func FailsInPoll(t *suite.TestRun) bool {
	own := OperationsUntilFailure(t)
	if len(own) == 0 || len(t.Failure.Stack) == 0 {
		return false
	}
	final := own[len(own)-1]
	isRepeated := len(Filter(own, FromSameLines(final))) > 1
	return isRepeated && slices.Contains(final.Stack, t.Failure.Stack[0])
}

// InCodeUnderTest reports whether the innermost line of a stack in the user's module is outside the test files.
func InCodeUnderTest(stack []wire.StackLine) bool {
	return len(stack) > 0 && !stack[0].InTestFile()
}

// HoldsForAll reports whether every element meets a condition.
func HoldsForAll[T any](all []T, holds func(T) bool) bool {
	return !slices.ContainsFunc(all, func(one T) bool { return !holds(one) })
}

// FaultPlaces says where the faults of a test were, in terms that other tests share.
func FaultPlaces(t *suite.TestRun) (places []string) {
	for _, o := range Filter(t.Operations, HasFault) {
		places = append(places, fmt.Sprint(LineOf(o), suite.IsError(o.Fault)))
	}
	return places
}

// LineOf names the place in the code that makes a request.
func LineOf(o *suite.Operation) string {
	return races.RaceSide{Text: o.Point.Action(), Stack: o.Stack}.String()
}

// UnexpectedRejection is like RejectedWrite, but returns nil if a passing run gets the same answer.
func UnexpectedRejection(failing, passing *suite.TestRun) *suite.Operation {
	w := RejectedWrite(failing)
	hasSameAnswer := func(o *suite.Operation) bool { return o.Point == w.Point && o.Status == w.Status }
	if w == nil || slices.ContainsFunc(passing.Operations, hasSameAnswer) {
		return nil
	}
	return w
}
