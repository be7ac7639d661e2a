package runquery

import (
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
)

// RacingWriteOf returns the controller's write with which an operation of the test races, or nil. That operation may be nil.
func RacingWriteOf(racing *suite.Operation, failing, passing *suite.TestRun) *suite.Operation {
	if racing == nil {
		return nil
	}
	concerns := func(o *suite.Operation) bool { return IsControllerWrite(o) && MayBeSameObject(o.Object, racing.Object) }
	isOver := func(o *suite.Operation) bool { return o.At > 0 && o.At <= racing.At }
	earlier := Filter(failing.Operations, func(o *suite.Operation) bool { return concerns(o) && len(o.Changes) > 0 && isOver(o) })
	isTestLate := slices.ContainsFunc(failing.Operations, func(o *suite.Operation) bool { return HasFault(o) && o.ByTest() })
	isOvertaken := racing.Status == http.StatusConflict || isTestLate
	if len(earlier) > 0 && isOvertaken {
		return earlier[len(earlier)-1]
	}
	hidesState := func(o *suite.Operation) bool {
		return o.IsEvent() && HasFault(o) && racing.Point.Verb == suite.VerbRead && o.Object.Kind == racing.Object.Kind
	}
	affectsHasty := func(o *suite.Operation) bool { return concerns(o) || hidesState(o) }
	if pending := First(failing.Operations, func(o *suite.Operation) bool { return !isOver(o) && affectsHasty(o) }); pending != nil {
		return pending
	}
	// The failing run has ended before the write was even sent.
	if usual := Filter(passing.Operations, func(o *suite.Operation) bool { return concerns(o) && len(o.Changes) > 0 }); len(usual) > len(earlier) && !racing.IsWrite() {
		return usual[len(earlier)]
	}
	return nil
}

// counterpart returns the operations of a passing run up to the assertion at which another run has failed: until the
// first write of the test after that assertion's read.
func counterpart(failing, passing *suite.TestRun) []*suite.Operation {
	all, from := passing.Operations, 0
	writes := AcceptedWrites(passing)
	if n := min(len(AcceptedWrites(failing)), len(writes)); n > 0 {
		from = slices.Index(all, writes[n-1]) + 1
	}
	if read := Last(failing.Operations, ByTest); read != nil && !read.IsWrite() {
		from += max(slices.IndexFunc(all[from:], func(o *suite.Operation) bool { return slices.Equal(o.Stack, read.Stack) }), 0)
	}
	if i := slices.IndexFunc(all[from:], func(o *suite.Operation) bool { return o.ByTest() && ChangesState(o) }); i >= 0 {
		return all[:from+i]
	}
	return all
}

// OtherWrite returns the first write of the test in which two runs differ, or nil.
func OtherWrite(failing, passing *suite.TestRun) *suite.Operation {
	own, usual := AcceptedWrites(failing), AcceptedWrites(&suite.TestRun{Operations: counterpart(failing, passing)})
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

// OddWrites returns the writes of controllers that only a failing run has, and then those that it lacks.
func OddWrites(failing, passing *suite.TestRun) []*suite.Operation {
	byController := func(o *suite.Operation) bool { return !o.ByTest() && ChangesState(o) }
	own, usual := Filter(failing.Operations, byController), Filter(counterpart(failing, passing), byController)
	beyond := func(these, those []*suite.Operation) []*suite.Operation {
		left := map[string]int{}
		for _, w := range those {
			left[LineOf(w)]++
		}
		return Filter(these, func(w *suite.Operation) bool {
			left[LineOf(w)]--
			return left[LineOf(w)] < 0
		})
	}
	odd := slices.Concat(beyond(own, usual), beyond(usual, own))
	for _, w := range own { // a line may write equally often, but something else
		if twin := Last(usual, func(o *suite.Operation) bool { return slices.Equal(o.Stack, w.Stack) }); twin != nil && !slices.Equal(edits(w), edits(twin)) {
			odd = append(odd, w)
		}
	}
	return odd
}

// SurplusCreate returns the write with which a controller has made one object too many of the kind that the test has read
// last, or nil.
func SurplusCreate(failing, passing *suite.TestRun) *suite.Operation {
	read := Last(failing.Operations, IsTestRead)
	if read == nil {
		return nil
	}
	kind := read.Object.Kind
	creates := func(o *suite.Operation) bool { return isControllerCreate(o) && o.Object.Kind == kind }
	usual := counterpart(failing, passing)
	if len(objectsAfter(failing.Operations)[kind]) <= len(objectsAfter(usual)[kind]) || len(Filter(failing.Operations, creates)) <= len(Filter(usual, creates)) {
		return nil
	}
	return First(OddWrites(failing, passing), func(o *suite.Operation) bool { return creates(o) && !slices.Contains(usual, o) })
}

// DuplicateCreate is like SurplusCreate, but also finds a duplicate that the test sees only through its consequences: one line
// has created several objects for one key, of which more remain than the whole passing run creates there.
func DuplicateCreate(failing, passing *suite.TestRun) *suite.Operation {
	if surplus := SurplusCreate(failing, passing); surplus != nil {
		return surplus
	}
	usual := map[string]int{}
	for _, create := range Filter(passing.Operations, isControllerCreate) {
		usual[purposeOf(create)]++
	}
	remaining := objectsAfter(failing.Operations)
	own := map[string]int{}
	for _, create := range Filter(failing.Operations, isControllerCreate) {
		object := create.Changes[0].Ref
		if !slices.ContainsFunc(remaining[object.Kind], func(r engine.Revision) bool { return r.Ref() == object }) {
			continue
		}
		purpose := purposeOf(create)
		own[purpose]++
		if usual[purpose] > 0 && own[purpose] > usual[purpose] {
			return create
		}
	}
	return nil
}

// purposeOf is equal for the writes that one line makes for one key, in any run.
func purposeOf(w *suite.Operation) string {
	return fmt.Sprint(w.Object.Kind, w.Stack, state.Blur(w.Worker))
}

func isControllerCreate(o *suite.Operation) bool {
	return !o.ByTest() && ChangesState(o) && o.Changes[0].Type == engine.Added && len(o.Stack) > 0
}

// OtherValues returns a controller's first write to a kind that the test sees differently, if that write sets the same fields as
// its line does in a passing run, but to other values. It also returns those values. The write is nil if there is none.
func OtherValues(failing, passing *suite.TestRun) (_ *suite.Operation, values []string) {
	kinds := differingKindsSeen(failing, passing)
	counts := func(o *suite.Operation) bool {
		return !o.ByTest() && ChangesState(o) && len(o.Stack) > 0 && slices.Contains(kinds, o.Object.Kind)
	}
	twinsOf := map[string][]map[string]string{}
	for _, w := range Filter(passing.Operations, counts) {
		twinsOf[purposeOf(w)] = append(twinsOf[purposeOf(w)], valuesSetBy(w))
	}
	for _, w := range Filter(failing.Operations, counts) {
		own := valuesSetBy(w)
		twins := twinsOf[purposeOf(w)]
		isEqual := func(twin map[string]string) bool { return maps.Equal(own, twin) }
		hasSameFields := func(twin map[string]string) bool {
			return maps.EqualFunc(own, twin, func(string, string) bool { return true })
		}
		i := slices.IndexFunc(twins, hasSameFields)
		if i < 0 || slices.ContainsFunc(twins, isEqual) {
			continue
		}
		maps.DeleteFunc(own, func(path, value string) bool { return twins[i][path] == value })
		return w, slices.Sorted(maps.Values(own))
	}
	return nil, nil
}

// valuesSetBy returns the fields that a write has added to its first object or changed there.
func valuesSetBy(w *suite.Operation) map[string]string {
	before := fieldsOf(w.Changes[0].Before)
	after := fieldsOf(w.Changes[0].After)
	maps.DeleteFunc(after, func(path, value string) bool { return before[path] == value })
	return after
}

// OmittedWrite returns a controller's write to the object that the test has read last, if only a passing run has it.
func OmittedWrite(failing, passing *suite.TestRun) *suite.Operation {
	read := Last(failing.Operations, IsTestRead)
	return First(OddWrites(failing, passing), func(o *suite.Operation) bool {
		return read != nil && len(o.Stack) > 0 && !slices.Contains(failing.Operations, o) && MayBeSameObject(engine.Ref{Kind: o.Object.Kind, Name: o.Object.Name}, read.Object)
	})
}

// edits returns the objects of a write, the values that it has set, and the fields that it has removed from an object that stays.
func edits(w *suite.Operation) (all []string) {
	for _, c := range w.Changes {
		all = append(all, state.Role(c.Ref.Name))
		before := fieldsOf(c.Before)
		after := fieldsOf(c.After)
		for path, value := range after {
			if old, existed := before[path]; !existed || old != value {
				all = append(all, path+"="+value)
			}
		}
		isDeleted := len(after) == 0
		for path := range before {
			if _, remains := after[path]; !remains && !isDeleted {
				all = append(all, path+" removed")
			}
		}
	}
	slices.Sort(all)
	return all
}

// fieldsOf returns the fields of an object without what differs between any two runs. r may be nil. Keys such as web-x7k2p and
// web-9fj4d become one path, which has all their values in sorted order.
func fieldsOf(r engine.Revision) map[string]string {
	values := map[string][]string{}
	for path, value := range state.FieldsByIndex(r) {
		path = state.Blur(path)
		values[path] = append(values[path], state.Blur(value))
	}
	fields := map[string]string{}
	for path, all := range values {
		slices.Sort(all)
		fields[path] = strings.Join(all, ", ")
	}
	return fields
}

// OvertakingWrite returns the first write of the test that comes before a controller's write which it follows in a passing
// run, or nil.
func OvertakingWrite(failing, passing *suite.TestRun) *suite.Operation {
	changesBefore := func(t *suite.TestRun, w *suite.Operation) int {
		return len(Filter(t.Operations, func(o *suite.Operation) bool { return !o.ByTest() && ChangesState(o) && o.At < w.At }))
	}
	own, usual := AcceptedWrites(failing), AcceptedWrites(passing)
	for i := range min(len(own), len(usual)) {
		if changesBefore(failing, own[i]) < changesBefore(passing, usual[i]) {
			return own[i]
		}
	}
	return nil
}
