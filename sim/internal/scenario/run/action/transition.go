package action

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

// A Transition leads from one state of the object to another. nil stands for the sample.
type Transition struct{ From, To []delta.FieldChange }

// History returns the history that creates the object in the first state and edits it to the second.
func (t Transition) History() History {
	if t.To == nil {
		return Sequence(Revert{}).From(t.From...)
	}
	return Sequence(Edit{Changes: t.To}).From(t.From...)
}

// Pack combines transitions into as few as possible, of at most size fields each, in which no two interfere.
func Pack(transitions []Transition, size int) (packed []Transition) {
	var claims []delta.ClaimedPaths
	for _, t := range transitions {
		all := slices.Concat(t.From, t.To)
		i := slices.IndexFunc(claims, func(c delta.ClaimedPaths) bool { return c.Fields < size && c.Allows(all) })
		if i < 0 {
			i, claims, packed = len(claims), append(claims, delta.ClaimedPaths{}), append(packed, Transition{})
		}
		claims[i].Add(all, max(len(t.From), len(t.To)))
		packed[i].From, packed[i].To = append(packed[i].From, t.From...), append(packed[i].To, t.To...)
	}
	return packed
}

// PackChanges is like Pack for single changes.
func PackChanges(changes []delta.FieldChange, size int) (packed [][]delta.FieldChange) {
	var transitions []Transition
	for i := range changes {
		transitions = append(transitions, Transition{To: changes[i : i+1]})
	}
	for _, t := range Pack(transitions, size) {
		packed = append(packed, t.To)
	}
	return packed
}
