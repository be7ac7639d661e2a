package runquery

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/engine/secretdata"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
)

// objectsAfter returns the last revision of each object that some operations have changed and not deleted, by kind.
func objectsAfter(all []*suite.Operation) map[string][]engine.Revision {
	writes := Filter(all, ChangesState)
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

// StateDifference describes one way in which the cluster at a failure differs from that of a passing run, or returns "". It
// prefers a duplicate object, from which other differences follow, and then the kind that the test has read last.
func StateDifference(failing, passing *suite.TestRun) string {
	var firstKind string
	if o := cmp.Or(DuplicateCreate(failing, passing), Last(failing.Operations, IsTestRead)); o != nil {
		firstKind = o.Object.Kind
	}
	own := objectsAfter(failing.Operations)
	usual := objectsAfter(counterpart(failing, passing))
	// Another order is the last resort, because it rarely matters. It still counts, because the IDs of findings depend on that.
	return cmp.Or(differenceOf(withSortedItems(own), withSortedItems(usual), firstKind), differenceOf(own, usual, firstKind))
}

// SeesDifference reports whether a failing test has looked at a kind whose objects differ from those of a passing run, in more
// than the order of named items. Only the test's last write and its requests since then count.
func SeesDifference(failing, passing *suite.TestRun) bool {
	return differingKindsSeen(failing, passing) != nil
}

// differingKindsSeen returns the kinds for which SeesDifference holds.
func differingKindsSeen(failing, passing *suite.TestRun) (kinds []string) {
	own := withSortedItems(objectsAfter(failing.Operations))
	usual := withSortedItems(objectsAfter(counterpart(failing, passing)))
	isCompared := map[string]bool{}
	for _, o := range slices.Backward(OperationsUntilFailure(failing)) {
		kind := o.Object.Kind
		if !isCompared[kind] && differenceOfKind(kind, own, usual) != "" {
			kinds = append(kinds, kind)
		}
		isCompared[kind] = true
		if ChangesState(o) {
			break
		}
	}
	return kinds
}

// EndAlike reports whether two runs that fail at the same assertion leave the same objects, in any order of named items.
func EndAlike(a, b *suite.TestRun) bool {
	return differenceOf(withSortedItems(objectsAfter(a.Operations)), withSortedItems(objectsAfter(b.Operations)), "") == ""
}

// differenceOf compares two results of objectsAfter, beginning with one kind.
func differenceOf(own, usual map[string][]engine.Revision, firstKind string) string {
	kinds := slices.Concat([]string{firstKind}, slices.Sorted(maps.Keys(own)), slices.Sorted(maps.Keys(usual)))
	for _, kind := range kinds {
		if text := differenceOfKind(kind, own, usual); text != "" {
			return text
		}
	}
	return ""
}

func differenceOfKind(kind string, own, usual map[string][]engine.Revision) string {
	if len(own[kind]) != len(usual[kind]) {
		return fmt.Sprintf("the number of %s objects is %d instead of %d", kind, len(own[kind]), len(usual[kind])) + heldDeletion(own[kind], usual[kind])
	}
	return fieldDifference(own[kind], usual[kind])
}

// heldDeletion returns a clause about a surplus object that finalizers keep, or "".
func heldDeletion(own, usual []engine.Revision) string {
	isHeld := func(r engine.Revision) bool { return len(state.AwaitedFinalizers(r)) > 0 }
	i := slices.IndexFunc(own, isHeld)
	if i < 0 || len(own) < len(usual) || slices.ContainsFunc(usual, isHeld) {
		return ""
	}
	return fmt.Sprintf(", and the deletion of %s waits for the finalizer %s", own[i].Ref().Name, strings.Join(state.AwaitedFinalizers(own[i]), " and "))
}

// fieldDifference compares two lists of equally many objects, whose generated names may have put them in different orders.
func fieldDifference(own, usual []engine.Revision) string {
	var left []map[string]string
	for _, r := range usual {
		left = append(left, fieldsOf(r))
	}
	unmatched := slices.Clone(usual)
	var odd engine.Revision
	for _, r := range own {
		fields := fieldsOf(r)
		if i := slices.IndexFunc(left, func(other map[string]string) bool { return maps.Equal(fields, other) }); i >= 0 {
			left = slices.Delete(left, i, i+1)
			unmatched = slices.Delete(unmatched, i, i+1)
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
			byIndex := fmt.Sprintf("%s of %s is %.80s instead of %.80s", path, odd.Ref(), shownValue(odd, path, has[path]), shownValue(odd, path, wants[path]))
			return cmp.Or(itemDifference(odd, unmatched[0], path), byIndex)
		}
	}
	if len(has) == 0 {
		return odd.Ref().String() + " is still terminating"
	}
	return odd.Ref().String() + " has not been deleted"
}

// itemDifference names an item that only one of two objects has in the list through which a path leads, or returns "". By index,
// one surplus item would show as other values of the items behind it.
func itemDifference(own, usual engine.Revision, path string) string {
	list, _, _ := strings.Cut(path, "[")
	namesIn := func(r engine.Revision) []string {
		return state.ItemNames(list, jsonobj.List(r.Content(), strings.Split(list, ".")...))
	}
	has, wants := namesIn(own), namesIn(usual)
	if has == nil || wants == nil {
		return ""
	}
	if i := slices.IndexFunc(has, func(name string) bool { return !slices.Contains(wants, name) }); i >= 0 {
		return fmt.Sprintf("%s of %s has the surplus item %s", list, own.Ref(), has[i])
	}
	if i := slices.IndexFunc(wants, func(name string) bool { return !slices.Contains(has, name) }); i >= 0 {
		return fmt.Sprintf("%s of %s lacks the item %s", list, own.Ref(), wants[i])
	}
	return ""
}

// shownValue returns the value of a field as a finding may print it, which hides the data of a Secret.
func shownValue(object engine.Revision, path, value string) any {
	if value == "" {
		return "absent"
	}
	return secretdata.Field(object.Ref(), path, value)
}
