package action

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

// fewerSupplies returns h without each part of its supplies.
func (h History) fewerSupplies() (all []History) {
	for _, supplies := range delta.Fewer(h.Supplies) {
		if len(supplies) == 0 && len(h.Supplies) > 1 { // a failure in a world rarely needs no supply, and halving gets there too
			continue
		}
		smaller := h
		smaller.Supplies = supplies
		all = append(all, smaller)
	}
	return all
}

// plainerInputs returns versions of h that change fewer fields of an input, or that delete an input without a finalizer.
func (h History) plainerInputs() (all []History) {
	for i, supply := range h.Supplies {
		for _, supply.Changes = range delta.Fewer(supply.Changes) {
			smaller := h
			smaller.Supplies = slices.Replace(slices.Clone(h.Supplies), i, i+1, supply)
			all = append(all, smaller)
		}
	}
	for i, step := range h.Steps {
		replace := func(action Action) {
			smaller := h
			smaller.Steps = slices.Clone(h.Steps)
			smaller.Steps[i].Action = action
			all = append(all, smaller)
		}
		switch action := step.Action.(type) {
		case HoldInput:
			replace(DeleteInput{Input: action.Input})
		case DeleteHeld:
			replace(Delete{})
		case Departure:
			for _, changes := range delta.Fewer(action.Changes) {
				replace(Departure{action.Input, action.State, changes})
			}
		case ChangeInput:
			for _, changes := range delta.Fewer(action.Changes) {
				replace(ChangeInput{action.Input, changes})
			}
		}
	}
	return all
}
