package oracle

import (
	"maps"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
)

// resumptionsAfter returns the changes of other people's objects that the operator undoes for a deleted object, and then
// makes again. That happens if the operator has removed its finalizer, but another finalizer keeps the deleted object in
// the cluster. Nothing undoes the change a second time.
func (j *judge) resumptionsAfter(d deletion) (all []state.Diff) {
	released := slices.IndexFunc(d.object.Revisions, func(r *state.ObjectVersion) bool {
		return r.Step > d.step && len(operatorsFinalizers(j.ledger.Before(r.Step + 1).Objects[d.object.Ref])) == 0
	})
	hasPeer := slices.ContainsFunc(j.history.live(), func(m *manifest) bool { return m.ref.Kind == d.object.Ref.Kind })
	if released < 0 || hasPeer || len(operatorsFinalizers(j.ledger.Before(d.step).Objects[d.object.Ref])) == 0 {
		return nil
	}
	step := d.object.Revisions[released].Step
	before, cleaned := j.ledger.Before(d.step), j.ledger.Before(step)
	for _, o := range j.end.Sorted() {
		held, clean := before.Objects[o.Ref], cleaned.Objects[o.Ref]
		if o.Creator() == state.ByOperator || o.Ref == d.object.Ref || held == nil || clean == nil || !held.IsWrittenByOperator() {
			continue
		}
		leaves := held.Last().Fields().Leaves
		for _, field := range slices.Sorted(maps.Keys(leaves)) {
			again := state.NewDiff(clean, o, field)
			if state.Equal(again.Expected, again.Found) || !state.Equal(again.Found, leaves[field]) || again.IsMasked() {
				continue
			}
			if by, _ := o.Writer(field); by == state.ByOperator {
				again.Change = state.Recreated
				all = append(all, again)
				break // the other fields tell the same
			}
		}
	}
	return all
}
