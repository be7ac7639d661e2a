package oracle

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
)

var respectsOwnersOracle = Oracle{
	Name:      "respects-owners",
	Holds:     "the operator has taken nothing from another controller",
	Fails:     "the operator takes what belongs to another controller:",
	Premise:   "an object whose controller is named another-owner, or that has the finalizer example.com/another-controller",
	Describe:  describeTaken,
	SuitsCron: true,
	Plan:      planOtherOwners,
	Traits:    Traits{Harm: Minor, Fix: UnknownFix},
	suspects:  (*judge).takenFromOthers,
}

// What the operator takes from another controller.
const (
	takenObject    state.Change = "taken-object"
	takenFinalizer state.Change = "taken-finalizer"
)

// takenFromOthers returns the objects that the operator has deleted or made its own although action.OtherOwner controls
// them, and those from which it has removed action.ForeignFinalizer. Of any other owner or finalizer, the run does not
// tell whether it is the operator's own.
func (j *judge) takenFromOthers() (all []state.Diff, _ run.Reason) {
	isOthers := func(r *state.ObjectVersion) bool { return jsonobj.OwnerOf(r.Content).Name == action.OtherOwner }
	isHeld := func(r *state.ObjectVersion) bool {
		return slices.Contains(jsonobj.Texts(jsonobj.Field(r.Content, "metadata", "finalizers")), action.ForeignFinalizer)
	}
	for _, o := range j.ledger.Objects {
		if isOthers(o.Revisions[0]) || slices.ContainsFunc(o.Revisions, isHeld) {
			j.hasPremise = true
		}
		loses := func(has func(*state.ObjectVersion) bool) bool {
			i := slices.IndexFunc(o.Revisions, func(r *state.ObjectVersion) bool { return !has(r) })
			return i > 0 && o.Revisions[i].By == state.ByOperator
		}
		// An object disappears in the write that removes its last finalizer.
		vanishes := isHeld(o.Last()) && o.Deleted != state.Never && j.ledger.ActorOf(j.Trace.Steps[o.Deleted].Point.Process) == state.ByOperator
		switch {
		case loses(isOthers) || isOthers(o.Revisions[0]) && o.IsDeletedByOperator():
			all = append(all, breach(o, "metadata.ownerReferences", takenObject, nil, nil))
		case loses(isHeld) || vanishes:
			all = append(all, breach(o, "metadata.finalizers", takenFinalizer, nil, nil))
		}
	}
	return all, ""
}

func describeTaken(d state.Difference) Breach {
	b := Breach{Mistake: string(d.Change), Evident: true, Culprit: SpecWrite}
	if d.Change == takenFinalizer {
		b.Title = "the operator removes the finalizer of another controller from " + nameOf(d.Object)
		b.Effect = nameOf(d.Object) + " can disappear before that controller has cleaned up"
		b.Remedy = "remove only the operator's own finalizer, as controllerutil.RemoveFinalizer does"
		return b
	}
	b.Title = "the operator takes " + nameOf(d.Object) + " from another owner"
	b.Effect = nameOf(d.Object) + " had another controller, and the operator has deleted the object or replaced that controller"
	b.Remedy = "check metav1.IsControlledBy before each write of an existing object, and report the conflict in the status"
	return b
}

// maxOccupied is how many kinds of children get a history in which their name is taken.
const maxOccupied = 3

// planOtherOwners deletes the sample while it has a foreign finalizer, and creates it while the name of a child is taken.
func planOtherOwners(p *Pass) {
	occupied := map[string]bool{}
	p.OnWorld(func(w *InputWorld) {
		if w.OnlyCreates() && len(operatorsFinalizers(w.End.Holding(p.Manifest))) > 0 {
			p.Queue(action.Inputs, action.Sequence(action.DeleteHeld{Forever: true}))
		}
		for _, in := range w.Inputs {
			isControlled := jsonobj.OwnerOf(in.Manifest).Name != ""
			if in.IsChild && isControlled && action.IsRestorable(in.Manifest) && !occupied[in.Kind()] && len(occupied) < maxOccupied {
				occupied[in.Kind()] = true
				p.Queue(action.MoreInputs, w.With(action.Occupy(in.Manifest)))
			}
		}
	})
}
