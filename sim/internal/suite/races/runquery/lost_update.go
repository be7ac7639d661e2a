package runquery

import (
	"cmp"
	"maps"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
)

// A LostUpdate is a write of a reconcile that undoes an edit which that reconcile has not seen, as a merge patch without a
// resource version does to a list.
type LostUpdate struct {
	// Seen is the reconcile's last look at the object before Write.
	Seen, Undone, Write *suite.Operation
	// Field is a path such as spec.taints[evict].key, which Write has set back to its value before Undone.
	Field string
}

// maxEdits is how many of an object's last edits LostUpdateIn compares, because a hot loop makes thousands.
const maxEdits = 32

// LostUpdateIn returns a lost update whose field is still wrong at the failure, or nil.
func LostUpdateIn(failing, passing *suite.TestRun) *LostUpdate {
	editsOf := map[engine.Ref][]*suite.Operation{}
	for _, edit := range Filter(failing.Operations, isEdit) {
		editsOf[edit.Changes[0].Ref] = append(editsOf[edit.Changes[0].Ref], edit)
	}
	own := objectsAfter(failing.Operations)
	usual := objectsAfter(counterpart(failing, passing))
	for _, kind := range slices.Sorted(maps.Keys(own)) {
		for _, final := range own[kind] {
			all := editsOf[final.Ref()]
			if len(all) < 2 {
				continue
			}
			wanted := namesakeOf(final.Ref(), usual[kind])
			if wanted == nil {
				continue
			}
			slices.SortStableFunc(all, func(a, b *suite.Operation) int { return cmp.Compare(a.At, b.At) })
			if lost := lostUpdateAmong(failing.Operations, all[max(len(all)-maxEdits, 0):], leavesOf(final), leavesOf(wanted)); lost != nil {
				return lost
			}
		}
	}
	return nil
}

// namesakeOf returns the revision of an object, or else of one whose name differs only in a generated suffix, or nil.
func namesakeOf(object engine.Ref, all []engine.Revision) (namesake engine.Revision) {
	for _, r := range all {
		if r.Ref() == object {
			return r
		}
		if namesake == nil && state.Role(r.Ref().Name) == state.Role(object.Name) {
			namesake = r
		}
	}
	return namesake
}

// lostUpdateAmong takes the edits of one object, and its last values in the failing run and in a passing one.
func lostUpdateAmong(run, edits []*suite.Operation, final, wanted map[string]string) *LostUpdate {
	if maps.Equal(final, wanted) {
		return nil
	}
	before := map[*suite.Operation]map[string]string{}
	after := map[*suite.Operation]map[string]string{}
	for _, edit := range edits {
		before[edit] = leavesOf(edit.Changes[0].Before)
		after[edit] = leavesOf(edit.Changes[0].After)
	}
	for _, field := range jsonobj.KeysOfEither(final, wanted) {
		changes := Filter(edits, func(o *suite.Operation) bool { return before[o][field] != after[o][field] })
		if final[field] == wanted[field] || len(changes) < 2 {
			continue
		}
		undone, write := changes[len(changes)-2], changes[len(changes)-1]
		seen := Last(run[:slices.Index(run, write)], func(o *suite.Operation) bool {
			return o.Worker == write.Worker && MayBeSameObject(o.Object, write.Object)
		})
		isOfReconcile := write.Worker != "" && !write.ByTest() && seen != nil
		if isOfReconcile && before[undone][field] == final[field] && Misses(run, seen, undone) {
			return &LostUpdate{Seen: seen, Undone: undone, Write: write, Field: field}
		}
	}
	return nil
}

// HasLostUpdate reports whether a controller has undone the edit of a controller, and not merely one of the test.
func HasLostUpdate(failing, passing *suite.TestRun) bool {
	lost := LostUpdateIn(failing, passing)
	return lost != nil && !lost.Undone.ByTest()
}

func isEdit(o *suite.Operation) bool {
	return ChangesState(o) && o.Changes[0].Before != nil && o.Changes[0].After != nil
}

// leavesOf returns the values of an object by path. An item without a name has its own value in its path, so that it counts
// wherever it is in its list.
func leavesOf(r engine.Revision) map[string]string {
	leaves := map[string]string{}
	for path, value := range state.Flatten(r.Content()).Leaves {
		items, isList := value.([]any)
		if !isList {
			leaves[path] = state.Blur(jsonobj.Format(value))
		}
		for _, item := range items {
			leaves[path+"["+state.Blur(jsonobj.Format(item))+"]"] = "present"
		}
	}
	return leaves
}
