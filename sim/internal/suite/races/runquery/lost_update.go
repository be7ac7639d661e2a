package runquery

import (
	"maps"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
)

// HasLostUpdate reports whether a reconcile of a failing run has removed a field that it had not seen, as a merge patch without a
// resource version does to another controller's conditions. The field must still be missing at the failure, and a passing run must have it.
func HasLostUpdate(failing, passing *suite.TestRun) bool {
	own := objectsAfter(failing.Operations)
	usual := objectsAfter(counterpart(failing, passing))
	for _, write := range Filter(failing.Operations, isControllerEdit) {
		object := write.Changes[0].Ref
		for _, field := range removedUnseen(failing.Operations, write) {
			hasField := func(r engine.Revision) bool { return state.Flatten(r.Content()).Leaves[field] != nil }
			stillLacksField := func(r engine.Revision) bool { return r.Ref() == object && !hasField(r) }
			if slices.ContainsFunc(own[object.Kind], stillLacksField) && slices.ContainsFunc(usual[object.Kind], hasField) {
				return true
			}
		}
	}
	return false
}

// removedUnseen returns the fields that a write has removed, and that its unseenEdits had added.
func removedUnseen(run []*suite.Operation, write *suite.Operation) (fields []string) {
	for _, edit := range unseenEdits(run, write) {
		removed := fieldsOnlyIn(write.Changes[0].Before, write.Changes[0].After)
		added := fieldsOnlyIn(edit.Changes[0].After, edit.Changes[0].Before)
		fields = append(fields, slices.DeleteFunc(added, func(field string) bool { return !slices.Contains(removed, field) })...)
	}
	return fields
}

func isControllerEdit(o *suite.Operation) bool {
	return !o.ByTest() && ChangesState(o) && o.Changes[0].Before != nil && o.Changes[0].After != nil
}

// unseenEdits returns what other controllers have done to the object of a reconcile's write since that reconcile last read
// or wrote the object.
func unseenEdits(run []*suite.Operation, write *suite.Operation) []*suite.Operation {
	seen := Last(run, func(o *suite.Operation) bool {
		return o.Worker == write.Worker && MayBeSameObject(o.Object, write.Object) && o.At < write.At
	})
	if write.Worker == "" || seen == nil {
		return nil
	}
	return Filter(run, func(o *suite.Operation) bool {
		isBetween := seen.At < o.At && o.At < write.At
		return isBetween && isControllerEdit(o) && o.Object == write.Object
	})
}

// fieldsOnlyIn returns the paths that one revision has and another lacks, in order.
func fieldsOnlyIn(has, lacks engine.Revision) []string {
	others := state.Flatten(lacks.Content()).Leaves
	paths := slices.Sorted(maps.Keys(state.Flatten(has.Content()).Leaves))
	return slices.DeleteFunc(paths, func(path string) bool { return others[path] != nil })
}
