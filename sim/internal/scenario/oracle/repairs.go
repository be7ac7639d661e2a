package oracle

import (
	"cmp"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

var repairsOracle = Oracle{
	Name:     Repairs,
	Holds:    "nothing that was damaged stays so",
	Fails:    "the earlier state does not come back:",
	Premise:  "an event that deletes or edits a child, or that takes away a pod or a node",
	Traits:   Traits{IfRestartHeals: "A restart restores it, so its events requeue nothing: a watch such as Owns is probably missing."},
	suspects: (*judge).unrepaired,
}

func (j *judge) unrepaired() ([]state.Diff, run.Reason) {
	h := j.history
	if len(h.disturbances) == 0 {
		return nil, ""
	}
	j.hasPremise = true
	fresh := j.fresh()
	diffs, reason := j.withoutIntended(j.unclaimed(fresh.diffs))
	if len(h.edits)+len(h.deletions) > 0 { // an edit or a deletion may have caused the differences in other objects
		diffs = state.Where(diffs, func(d state.Diff) bool { return j.wasLost(d) || d.Derived() })
		if !slices.ContainsFunc(diffs, j.wasLost) {
			diffs = nil
		}
	}
	isGone := func(d state.Diff) bool { return d.Change == state.Missing && !d.Derived() && j.wasLost(d) }
	if slices.ContainsFunc(diffs, isGone) { // the garbage collector has removed the lost object's dependents too
		follows := func(d state.Diff) bool { return d.Change == state.Missing && !d.Derived() && !isGone(d) }
		j.claimed, diffs = append(j.claimed, state.Where(diffs, follows)...), slices.DeleteFunc(diffs, follows)
	}
	if !h.refused && !h.scripted {
		diffs = append(diffs, j.unclaimed(j.unrevertedDrift())...)
	}
	return diffs, cmp.Or(reason, fresh.reason)
}

// wasLost reports whether a difference is about an object that a disturbance removed.
func (j *judge) wasLost(d state.Diff) bool {
	return slices.ContainsFunc(j.history.disturbances, func(lost disturbance) bool {
		if lost.edit || lost.ref.Kind != d.Object.Kind {
			return false
		}
		o := j.ledger.Find(lost.ref, lost.step)
		return lost.ref.Kind == "Pod" || o != nil && d.Field == "" && state.RoleOf(o) == state.RoleOf(d.Either())
	})
}

// lostData reports whether a disturbance removed what an operator cannot make again: a volume, or a
// Secret that even a restart does not bring back.
func (j *judge) lostData() bool {
	return slices.ContainsFunc(j.history.disturbances, func(lost disturbance) bool {
		if lost.edit || lost.ref.Kind != "Secret" {
			return !lost.edit && state.IsKept(lost.ref.Kind)
		}
		o := j.ledger.Find(lost.ref, lost.step)
		return o != nil && j.end.Objects[lost.ref] == nil && !j.restartChanges(state.Diff{Difference: state.Difference{Object: o.Ref}, ExpectedObject: o})
	})
}

// lostInputOfFinishedWork reports whether a disturbance removed a child that only finished Jobs and pods
// have used, such as the configuration of a migration.
func (j *judge) lostInputOfFinishedWork() bool {
	return slices.ContainsFunc(j.history.disturbances, func(lost disturbance) bool {
		if lost.edit || lost.ref.Kind != "ConfigMap" && lost.ref.Kind != "Secret" || j.end.Objects[lost.ref] != nil {
			return false
		}
		users := slices.DeleteFunc(slices.Clone(j.ledger.Objects), func(o *state.Object) bool {
			return o.Ref == lost.ref || o.Ref.Namespace != lost.ref.Namespace || !o.Last().Fields().Names(lost.ref.Name)
		})
		return len(users) > 0 && !slices.ContainsFunc(users, func(o *state.Object) bool { return o.Custom || !state.IsFinished(o) })
	})
}

// drift returns the fields of children that the user has edited, and that still have the user's value.
func (j *judge) drift() (all []state.Diff) {
	for _, edit := range j.history.disturbances {
		found := j.end.Objects[edit.ref]
		if !edit.edit || found == nil || found.Created() > edit.step {
			continue
		}
		before, after := j.ledger.Before(edit.step).Objects[edit.ref], j.ledger.Before(edit.step + 1).Objects[edit.ref]
		want, got := before.Last().Fields().Leaves, after.Last().Fields().Leaves
		for _, field := range sets.List(sets.KeySet(want).Union(sets.KeySet(got))) {
			if by, _ := found.Writer(field); by == state.ByUser && !state.Equal(want[field], got[field]) && state.Equal(got[field], found.Last().Fields().Leaves[field]) {
				all = append(all, state.NewDiff(before, found, field))
			}
		}
	}
	return all
}

// unrevertedDrift returns the user's edits of children that the operator means to revert, but has not. Many operators
// never revert an edit, so there must be evidence: a restart reverts the edit, or the operator has reverted the same
// field before.
func (j *judge) unrevertedDrift() []state.Diff {
	drift := state.Where(j.drift(), func(d state.Diff) bool {
		return !d.FoundObject.Startup && !d.IsMasked() && (wasReverted(d) || j.restartChanges(d))
	})
	if len(drift) == 0 || j.waited() == nil {
		return nil
	}
	later := j.waited().End()
	return state.Where(drift, func(d state.Diff) bool {
		o := later.Objects[d.Object]
		return o != nil && state.Equal(o.Last().Fields().Leaves[d.Field], d.Found)
	})
}

// wasReverted reports whether the operator has undone an earlier edit of the same field.
func wasReverted(d state.Diff) bool {
	revisions := d.FoundObject.Revisions
	var original any
	edited := false
	for i := 1; i < len(revisions); i++ {
		before, after := revisions[i-1].Fields().Leaves[d.Field], revisions[i].Fields().Leaves[d.Field]
		switch {
		case state.Equal(before, after):
		case edited && revisions[i].By == state.ByOperator && state.Equal(after, original):
			return true
		default:
			original, edited = before, revisions[i].By == state.ByUser
		}
	}
	return false
}
