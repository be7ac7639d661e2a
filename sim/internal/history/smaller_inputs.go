package history

import "slices"

// fewerSupplies returns h without each part of its supplies.
func (h History) fewerSupplies() (all []History) {
	for _, supplies := range without(h.Supplies) {
		smaller := h
		smaller.Supplies = supplies
		all = append(all, smaller)
	}
	return all
}

// plainerInputs returns versions of h that change fewer fields of an input, or that delete an input without a finalizer.
func (h History) plainerInputs() (all []History) {
	for i, supply := range h.Supplies {
		for _, supply.Changes = range without(supply.Changes) {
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
		case ChangeInput:
			for _, changes := range without(action.Changes) {
				replace(ChangeInput{action.Input, changes})
			}
		}
	}
	return all
}

// without returns the halves of a long list, and then the list without each of its first items.
func without[T any](list []T) (all [][]T) {
	if half := len(list) / 2; half > 1 {
		all = append(all, list[:half:half], list[half:])
	}
	for i := range min(len(list), maxSingleRemovals) {
		all = append(all, slices.Delete(slices.Clone(list), i, i+1))
	}
	return all
}
