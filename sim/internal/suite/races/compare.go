package races

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/run/state"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
)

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
