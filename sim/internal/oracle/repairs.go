package oracle

import (
	"cmp"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"
)

var repairs = oracle{
	name:     Repairs,
	holds:    "nothing that was damaged stays so",
	fails:    "the earlier state does not come back:",
	suspects: (*judge).unrepaired,
}

func (j *judge) unrepaired() ([]diff, Reason) {
	h := j.history
	if len(h.disturbances) == 0 {
		return nil, ""
	}
	fresh := j.fresh()
	diffs, reason := j.withoutIntended(j.unclaimed(fresh.diffs))
	if len(h.edits)+len(h.deletions) > 0 { // the other differences may be due to those
		diffs = where(diffs, func(d diff) bool { return j.wasLost(d) || d.derived() })
		if !slices.ContainsFunc(diffs, j.wasLost) {
			diffs = nil
		}
	}
	isGone := func(d diff) bool { return d.Change == Missing && !d.derived() && j.wasLost(d) }
	if slices.ContainsFunc(diffs, isGone) { // what else is missing has gone with it
		follows := func(d diff) bool { return d.Change == Missing && !d.derived() && !isGone(d) }
		j.claimed, diffs = append(j.claimed, where(diffs, follows)...), slices.DeleteFunc(diffs, follows)
	}
	if !h.refused && !h.scripted {
		diffs = append(diffs, j.unclaimed(j.unrevertedDrift())...)
	}
	return diffs, cmp.Or(reason, fresh.reason)
}

// wasLost reports whether a difference is about an object that a disturbance removed.
func (j *judge) wasLost(d diff) bool {
	return slices.ContainsFunc(j.history.disturbances, func(lost disturbance) bool {
		if lost.edit || lost.ref.Kind != d.Object.Kind {
			return false
		}
		o := j.ledger.find(lost.ref, lost.step)
		return lost.ref.Kind == "Pod" || o != nil && d.Field == "" && roleOf(o) == roleOf(d.object())
	})
}

// lostData reports whether a disturbance removed what an operator cannot make again: a volume, or a
// Secret that even a restart does not bring back.
func (j *judge) lostData() bool {
	return slices.ContainsFunc(j.history.disturbances, func(lost disturbance) bool {
		if lost.edit || lost.ref.Kind != "Secret" {
			return !lost.edit && kept.match(lost.ref.Kind, "")
		}
		o := j.ledger.find(lost.ref, lost.step)
		return o != nil && j.end.objects[lost.ref] == nil && !j.restartChanges(diff{Difference: Difference{Object: o.ref}, expected: o})
	})
}

// lostInputOfFinishedWork reports whether a disturbance removed a child that only finished Jobs and pods
// have used, such as the configuration of a migration.
func (j *judge) lostInputOfFinishedWork() bool {
	return slices.ContainsFunc(j.history.disturbances, func(lost disturbance) bool {
		if lost.edit || lost.ref.Kind != "ConfigMap" && lost.ref.Kind != "Secret" || j.end.objects[lost.ref] != nil {
			return false
		}
		users := slices.DeleteFunc(slices.Clone(j.ledger.objects), func(o *object) bool {
			return o.ref == lost.ref || o.ref.Namespace != lost.ref.Namespace || !o.last().fields().names(lost.ref.Name)
		})
		return len(users) > 0 && !slices.ContainsFunc(users, func(o *object) bool { return o.custom || !isFinished(o) })
	})
}

// drift returns the fields of children that the user has edited, and that still have the user's value.
func (j *judge) drift() (all []diff) {
	for _, edit := range j.history.disturbances {
		found := j.end.objects[edit.ref]
		if !edit.edit || found == nil || found.created() > edit.step {
			continue
		}
		before, after := j.ledger.before(edit.step).objects[edit.ref], j.ledger.before(edit.step + 1).objects[edit.ref]
		want, got := before.last().fields().leaves, after.last().fields().leaves
		for _, field := range sets.List(sets.KeySet(want).Union(sets.KeySet(got))) {
			if by, _ := found.writer(field); by == byUser && !equal(want[field], got[field]) && equal(got[field], found.last().fields().leaves[field]) {
				all = append(all, newDiff(before, found, field))
			}
		}
	}
	return all
}

// unrevertedDrift returns the drift that the operator means to revert: it does so at a restart, or has
// done so for the same field before.
func (j *judge) unrevertedDrift() []diff {
	drift := where(j.drift(), func(d diff) bool {
		return !d.found.startup && !isBookkeeping(d) && (wasReverted(d) || j.restartChanges(d))
	})
	if len(drift) == 0 || j.waited() == nil {
		return nil
	}
	later := j.waited().end()
	return where(drift, func(d diff) bool {
		o := later.objects[d.Object]
		return o != nil && equal(o.last().fields().leaves[d.Field], d.Found)
	})
}

// wasReverted reports whether the operator has undone an earlier edit of the same field.
func wasReverted(d diff) bool {
	revisions := d.found.revisions
	var original any
	edited := false
	for i := 1; i < len(revisions); i++ {
		before, after := revisions[i-1].fields().leaves[d.Field], revisions[i].fields().leaves[d.Field]
		switch {
		case equal(before, after):
		case edited && revisions[i].by == byOperator && equal(after, original):
			return true
		default:
			original, edited = before, revisions[i].by == byUser
		}
	}
	return false
}
