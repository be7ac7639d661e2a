package races

import (
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/state"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
	"github.com/vmreplay/vmreplay/sim/internal/util/ownerref"
)

// This file answers questions about recorded runs of one test.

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
			owners = append(owners, ownerref.UIDs(content)...)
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
	isAround := func(f wire.Frame) bool { return f.File == o.Stack[0].File && topFunction(f) == topFunction(o.Stack[0]) }
	if slices.ContainsFunc(t.Failure.Stack, isAround) {
		return o
	}
	i := slices.IndexFunc(o.Stack, func(f wire.Frame) bool { return slices.Index(t.Failure.Stack, f) == 0 })
	if i < 0 {
		return nil
	}
	judged := *o // as in Expect(get(name)), where the getter is not at fault
	judged.Stack = o.Stack[i:]
	return &judged
}

// delaysAWrite reports whether a test whose own requests are late makes any write later for it.
func delaysAWrite(t *suite.TestRun) bool {
	late, write := first(t.Operations, hasFault), last(t.Operations, isTestWrite)
	return write != nil && (late == nil || write.Raised > late.Raised || write.Fault.Delay > 0)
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

// counterpart returns the operations of a passing run up to the assertion at which another run has failed: until the
// first write of the test after that assertion's read.
func counterpart(failing, passing *suite.TestRun) []*suite.Operation {
	all, from := passing.Operations, 0
	writes := acceptedWrites(passing)
	if n := min(len(acceptedWrites(failing)), len(writes)); n > 0 {
		from = slices.Index(all, writes[n-1]) + 1
	}
	if read := last(failing.Operations, byTest); read != nil && !read.IsWrite() {
		from += max(slices.IndexFunc(all[from:], func(o *suite.Operation) bool { return slices.Equal(o.Stack, read.Stack) }), 0)
	}
	if i := slices.IndexFunc(all[from:], func(o *suite.Operation) bool { return o.ByTest() && changesState(o) }); i >= 0 {
		return all[:from+i]
	}
	return all
}

// otherWrite returns the first write of the test in which two runs differ, or nil.
func otherWrite(failing, passing *suite.TestRun) *suite.Operation {
	own, usual := acceptedWrites(failing), acceptedWrites(&suite.TestRun{Operations: counterpart(failing, passing)})
	for i, w := range own {
		if i == len(usual) || w.Point.Name() != usual[i].Point.Name() || !slices.Equal(edits(w), edits(usual[i])) {
			return w
		}
	}
	if len(usual) > len(own) {
		return usual[len(own)]
	}
	return nil
}

// oddWrites returns the writes of controllers that only a failing run has, and then those that it lacks.
func oddWrites(failing, passing *suite.TestRun) []*suite.Operation {
	byController := func(o *suite.Operation) bool { return !o.ByTest() && changesState(o) }
	own, usual := filter(failing.Operations, byController), filter(counterpart(failing, passing), byController)
	beyond := func(these, those []*suite.Operation) []*suite.Operation {
		left := map[string]int{}
		for _, w := range those {
			left[lineOf(w)]++
		}
		return filter(these, func(w *suite.Operation) bool {
			left[lineOf(w)]--
			return left[lineOf(w)] < 0
		})
	}
	odd := slices.Concat(beyond(own, usual), beyond(usual, own))
	for _, w := range own { // a line may write equally often, but something else
		if twin := last(usual, func(o *suite.Operation) bool { return slices.Equal(o.Stack, w.Stack) }); twin != nil && !slices.Equal(edits(w), edits(twin)) {
			odd = append(odd, w)
		}
	}
	return odd
}

// surplusCreate returns the write with which a controller has made one object too many of the kind that the test has read
// last, or nil.
func surplusCreate(failing, passing *suite.TestRun) *suite.Operation {
	read := last(failing.Operations, isTestRead)
	if read == nil {
		return nil
	}
	kind := read.Object.Kind
	creates := func(o *suite.Operation) bool {
		return !o.ByTest() && o.Object.Kind == kind && changesState(o) && o.Changes[0].Type == engine.Added && len(o.Stack) > 0
	}
	usual := counterpart(failing, passing)
	if len(objectsAfter(failing.Operations)[kind]) <= len(objectsAfter(usual)[kind]) || len(filter(failing.Operations, creates)) <= len(filter(usual, creates)) {
		return nil
	}
	return first(oddWrites(failing, passing), func(o *suite.Operation) bool { return creates(o) && !slices.Contains(usual, o) })
}

// omittedWrite returns a controller's write to the object that the test has read last, if only a passing run has it.
func omittedWrite(failing, passing *suite.TestRun) *suite.Operation {
	read := last(failing.Operations, isTestRead)
	return first(oddWrites(failing, passing), func(o *suite.Operation) bool {
		return read != nil && len(o.Stack) > 0 && !slices.Contains(failing.Operations, o) && overlaps(engine.Ref{Kind: o.Object.Kind, Name: o.Object.Name}, read.Object)
	})
}

// edits returns the objects of a write, and the values that it has set.
func edits(w *suite.Operation) (all []string) {
	for _, c := range w.Changes {
		all = append(all, state.Role(c.Ref.Name))
		before := fieldsOf(c.Before)
		for path, value := range fieldsOf(c.After) {
			if before[path] != value {
				all = append(all, path+"="+value)
			}
		}
	}
	slices.Sort(all)
	return all
}

// fieldsOf returns the fields of an object without what differs between any two runs. r may be nil.
func fieldsOf(r engine.Revision) map[string]string {
	fields := map[string]string{}
	for path, value := range state.FieldsByIndex(r) {
		fields[state.Blur(path)] = state.Blur(value)
	}
	return fields
}

// overtakingWrite returns the first write of the test that comes before a controller's write which it follows in a passing
// run, or nil.
func overtakingWrite(failing, passing *suite.TestRun) *suite.Operation {
	changesBefore := func(t *suite.TestRun, w *suite.Operation) int {
		return len(filter(t.Operations, func(o *suite.Operation) bool { return !o.ByTest() && changesState(o) && o.At < w.At }))
	}
	own, usual := acceptedWrites(failing), acceptedWrites(passing)
	for i := range min(len(own), len(usual)) {
		if changesBefore(failing, own[i]) < changesBefore(passing, usual[i]) {
			return own[i]
		}
	}
	return nil
}

// objectsAfter returns the last revision of each object that some operations have changed and not deleted, by kind.
func objectsAfter(all []*suite.Operation) map[string][]engine.Revision {
	writes := filter(all, changesState)
	slices.SortStableFunc(writes, func(a, b *suite.Operation) int { return cmp.Compare(a.At, b.At) })
	latest := map[engine.Ref]engine.Revision{}
	for _, w := range writes {
		for _, c := range w.Changes {
			latest[c.Ref] = c.After
		}
	}
	objects := map[string][]engine.Revision{}
	for _, ref := range slices.SortedFunc(maps.Keys(latest), state.CompareRefs) {
		if latest[ref] != nil {
			objects[ref.Kind] = append(objects[ref.Kind], latest[ref])
		}
	}
	return objects
}

// stateDifference describes one way in which the cluster at a failure differs from that of a passing run, or returns "".
func stateDifference(failing, passing *suite.TestRun) string {
	own, usual := objectsAfter(failing.Operations), objectsAfter(counterpart(failing, passing))
	kinds := slices.Concat(slices.Sorted(maps.Keys(own)), slices.Sorted(maps.Keys(usual)))
	if read := last(failing.Operations, isTestRead); read != nil {
		kinds = slices.Insert(kinds, 0, read.Object.Kind)
	}
	for _, kind := range kinds {
		if len(own[kind]) != len(usual[kind]) {
			return fmt.Sprintf("the number of %s objects is %d instead of %d", kind, len(own[kind]), len(usual[kind]))
		}
		if text := fieldDifference(own[kind], usual[kind]); text != "" {
			return text
		}
	}
	return ""
}

// fieldDifference compares two lists of equally many objects, whose generated names may have put them in different orders.
func fieldDifference(own, usual []engine.Revision) string {
	var left []map[string]string
	for _, r := range usual {
		left = append(left, fieldsOf(r))
	}
	var odd engine.Revision
	for _, r := range own {
		fields := fieldsOf(r)
		if i := slices.IndexFunc(left, func(other map[string]string) bool { return maps.Equal(fields, other) }); i >= 0 {
			left = slices.Delete(left, i, i+1)
		} else if odd == nil {
			odd = r
		}
	}
	if odd == nil {
		return ""
	}
	has, wants := fieldsOf(odd), left[0]
	for _, path := range slices.Concat(slices.Sorted(maps.Keys(wants)), slices.Sorted(maps.Keys(has))) {
		if has[path] != wants[path] && len(has) > 0 && len(wants) > 0 {
			return fmt.Sprintf("%s of %s is %.80s instead of %.80s", path, odd.Ref(), cmp.Or(has[path], "absent"), cmp.Or(wants[path], "absent"))
		}
	}
	if len(has) == 0 {
		return odd.Ref().String() + " is still terminating"
	}
	return odd.Ref().String() + " has not been deleted"
}
