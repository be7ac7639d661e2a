package probes

import (
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/probes/world"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// namesakeWritesIn applies the rule NamesakeWrite. A reconcile may adopt, release or delete an old child.
func namesakeWritesIn(h *history) []RuleViolation {
	recreation := h.step(wire.StepRecreate)
	if recreation == nil {
		return nil
	}
	predecessor := h.objectsBefore(recreation.Start).Newest(recreation.Target)
	namesake := h.objectsBefore(h.end()).Newest(recreation.Target)
	for _, w := range h.writesBetween(recreation.Start, h.end()) {
		if w.Actor != wire.ActorController || w.Type != engine.Modified || !belongsOnlyTo(w, predecessor, namesake) {
			continue
		}
		changes := slices.DeleteFunc(changedFields(w), func(c fieldChange) bool { return strings.HasPrefix(c.path, "metadata.") })
		key := h.keyBefore(w.Worker, w.At)
		reads := h.readsOf(w.Worker, key.lastReconcile, w.At)
		// A child often has the name of its owner, and a controller of its own, which reads that child first.
		isForChild := len(reads) > 0 && reads[0].Object == w.Ref
		isForNamesake := key.key == namesake.Key() && key.lastReconcile > recreation.Start && !isForChild
		if len(changes) == 0 || !isForNamesake {
			continue
		}
		v := RuleViolation{
			Rule:   NamesakeWrite,
			At:     w.At,
			After:  recreation.After,
			Object: w.Ref,
			Title:  "a recreated " + namesake.Kind + " changes " + one(w.Ref.Kind) + " of its predecessor",
			Effect: named(w.Ref) + " still belongs to the deleted " + named(predecessor.Ref) + ", and the garbage collector is about to delete it",
			Acts:   []ObservedAct{h.observeWrite("", w, describeChanges(changes))},
			Fix:    "compare the UID in the owner reference of the " + w.Ref.Kind + ", as metav1.IsControlledBy does, and not only the name",
			Lines:  suite.LineAndCaller(w.Stack),
		}
		// All writes to the children that one line has found are one mistake.
		if i := slices.IndexFunc(reads, func(o testOperation) bool { return covers(o.Object, w.Ref) }); i >= 0 {
			v.Acts = slices.Insert(v.Acts, 0, observeRead(reads[i], " for the new "+namesake.Kind))
			v.Lines = suite.LineAndCaller(reads[i].Stack)
		}
		return []RuleViolation{v}
	}
	return nil
}

// belongsOnlyTo reports whether the object of a write keeps its old owner, and does not get the new one.
func belongsOnlyTo(w suite.RecordedWrite, predecessor, namesake *world.TrackedObject) bool {
	owners := jsonobj.OwnerUIDs(w.After.Content())
	return slices.Contains(owners, predecessor.UID) && !slices.Contains(owners, namesake.UID)
}
