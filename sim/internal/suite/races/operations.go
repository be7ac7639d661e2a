package races

import (
	"cmp"
	"net/http"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/vmreplay/vmreplay/sim/internal/run/state"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
	"github.com/vmreplay/vmreplay/sim/internal/util/jsonobj"
)

// This file answers questions about one recorded run of a test. compare.go and states.go compare two runs.

func first(all []*suite.Operation, m matcher) *suite.Operation {
	if i := slices.IndexFunc(all, m); i >= 0 {
		return all[i]
	}
	return nil
}

func last(all []*suite.Operation, m matcher) *suite.Operation {
	for _, o := range slices.Backward(all) {
		if m(o) {
			return o
		}
	}
	return nil
}

func filter(all []*suite.Operation, m matcher) []*suite.Operation {
	return slices.DeleteFunc(slices.Clone(all), func(o *suite.Operation) bool { return !m(o) })
}

func isTestRequest(o *suite.Operation) bool { return o.ByTest() && o.Point.Verb != suite.VerbRead }

func hasFault(o *suite.Operation) bool { return o.Fault.Point != "" }

// changesState matches the writes that have changed something other than an Event or a Lease.
func changesState(o *suite.Operation) bool {
	return len(o.Changes) > 0 && !state.IsHeartbeat(o.Object, nil)
}

// deletesAnOwner reports whether the garbage collector would have anything to do.
func deletesAnOwner(all []*suite.Operation) bool {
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

func acceptedWrites(t *suite.TestRun) []*suite.Operation {
	return filter(t.Operations, func(o *suite.Operation) bool { return o.ByTest() && changesState(o) })
}

// rejectedWrite returns the test's last operation if that is a write which the API server has rejected.
func rejectedWrite(t *suite.TestRun) *suite.Operation {
	if o := last(t.Operations, byTest); o != nil && o.IsWrite() && o.Status >= http.StatusBadRequest {
		return o
	}
	return nil
}

// failedRead returns the read whose result a failed assertion has judged. It returns nil if the assertion is about
// something else: the test has written since, or the read belongs to a helper that has returned and waited for itself.
func failedRead(t *suite.TestRun) *suite.Operation {
	o := last(t.Operations, byTest)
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

// exhaustedWait returns for how long a test has repeated the read at which it fails, or 0 if that is below its shortest limit.
// The limit must come from a passing run, because a run that ends at its failure reports none.
func exhaustedWait(t *suite.TestRun, limit time.Duration) time.Duration {
	if failedRead(t) == nil || limit == 0 {
		return 0
	}
	own := filter(t.Operations, byTest)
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

// delaysAWrite reports whether a test whose own requests are late makes any write later for it.
func delaysAWrite(t *suite.TestRun) bool {
	late, write := first(t.Operations, hasFault), last(t.Operations, isTestWrite)
	if write == nil {
		return false
	}
	return late == nil || write.Raised > late.Raised || write.Fault.Delay > 0
}

// quietSince returns the time at which the last fault of the controllers and the last write of the test were over.
func quietSince(t *suite.TestRun) time.Duration {
	since := t.Start
	for _, o := range t.Operations {
		if o.ByTest() && changesState(o) {
			since = max(since, o.At)
		} else if hasFault(o) && !o.ByTest() {
			since = max(since, o.Raised+o.Fault.Lasts())
		}
	}
	return since
}

// operationsUntilFailure returns the test's own operations without those of its clean-up.
func operationsUntilFailure(t *suite.TestRun) []*suite.Operation {
	return filter(t.Operations, func(o *suite.Operation) bool { return o.ByTest() && o.Raised <= t.End })
}

func fromSameLines(o *suite.Operation) matcher {
	return func(other *suite.Operation) bool { return slices.Equal(other.Stack, o.Stack) }
}

// failsInPoll reports whether the failed assertion has itself repeated a read, as Eventually and Consistently do.
func failsInPoll(t *suite.TestRun) bool {
	own := operationsUntilFailure(t)
	if len(own) == 0 || len(t.Failure.Stack) == 0 {
		return false
	}
	final := own[len(own)-1]
	isRepeated := len(filter(own, fromSameLines(final))) > 1
	return isRepeated && slices.Contains(final.Stack, t.Failure.Stack[0])
}
