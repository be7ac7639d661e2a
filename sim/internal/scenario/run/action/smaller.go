package action

import (
	"iter"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

// Smaller yields simpler versions of h, in the order in which shrinking tries them: with fewer actions,
// supplies and fields, with plainer inputs, with plainer timing, and with smaller values. Some may be unusable.
func (h History) Smaller() iter.Seq[History] {
	return func(yield func(History) bool) {
		for _, candidates := range []func() []History{h.fewerActions, h.fewerSupplies, h.fewerFields, h.plainerInputs, h.plainerTimings, h.smallerValues} {
			for _, candidate := range candidates() {
				if !yield(candidate) {
					return
				}
			}
		}
	}
}

func (h History) fewerActions() (all []History) {
	if len(h.Initial) > 0 {
		all = append(all, h.From())
	}
	for i := range h.Steps {
		shorter := h
		shorter.Steps = slices.Delete(slices.Clone(h.Steps), i, i+1)
		all = append(all, shorter)
		if unready, ok := h.Steps[i].Action.(EditUnready); ok { // the edit alone may be enough
			plain := h
			plain.Steps = slices.Replace(slices.Clone(h.Steps), i, i+1, Step{Action: Edit{unready.Changes}})
			all = append(all, plain)
		}
		if i > 0 {
			continue
		}
		if first, ok := h.Steps[0].Action.(Edit); ok { // the object can be created with these values
			all = append(all, shorter.From(slices.Concat(h.Initial, first.Changes)...))
		}
	}
	return all
}

// Changes returns all changes of fields in h.
func (h History) Changes() (all []delta.FieldChange) {
	h.mapChanges(func(c delta.FieldChange) []delta.FieldChange {
		all = append(all, c)
		return nil
	})
	return all
}

// Paths returns the fields that h changes.
func (h History) Paths() (paths []string) {
	seen := map[string]bool{}
	for _, c := range h.Changes() {
		if path := c.Path.String(); !seen[path] {
			seen[path], paths = true, append(paths, path)
		}
	}
	return paths
}

// Only returns h with only the changes of the given fields.
func (h History) Only(paths []string) History {
	keep := map[string]bool{}
	for _, path := range paths {
		keep[path] = true
	}
	return h.mapChanges(func(c delta.FieldChange) []delta.FieldChange {
		if keep[c.Path.String()] {
			return []delta.FieldChange{c}
		}
		return nil
	})
}

// maxSingleRemovals is the largest number of fields of which shrinking leaves out one at a time.
const maxSingleRemovals = 8

// fewerFields halves the fields, which finds the one that matters in a logarithmic number of runs. If two
// matter, it leaves out quarters and then single fields.
func (h History) fewerFields() (all []History) {
	paths := h.Paths()
	n := len(paths)
	if n < 2 {
		return nil
	}
	all = append(all, h.Only(paths[:n/2]), h.Only(paths[n/2:]))
	size := 1
	if n > maxSingleRemovals {
		size = (n + 3) / 4
	}
	for i := 0; i < n && n > 2; i += size {
		all = append(all, h.Only(slices.Concat(paths[:i], paths[min(i+size, n):])))
	}
	return all
}

func (h History) plainerTimings() (all []History) {
	for i, step := range h.Steps {
		if step.Down || step.After != 0 {
			settled := h
			settled.Steps = slices.Clone(h.Steps)
			settled.Steps[i] = Step{Action: step.Action}
			all = append(all, settled)
		}
	}
	return all
}

// maxSmallerValues bounds the candidates for one value.
const maxSmallerValues = 6

func (h History) smallerValues() (all []History) {
	changes := h.Changes()
	for i, change := range changes[:min(len(changes), maxSingleRemovals)] {
		candidates := delta.Smaller(change)
		for _, smaller := range candidates[:min(len(candidates), maxSmallerValues)] {
			n := -1
			all = append(all, h.mapChanges(func(c delta.FieldChange) []delta.FieldChange {
				n++
				if n == i {
					c = smaller
				}
				return []delta.FieldChange{c}
			}))
		}
	}
	return all
}

// mapChanges returns h with each change replaced by what f returns for it. An edit without changes is
// left out.
func (h History) mapChanges(f func(delta.FieldChange) []delta.FieldChange) History {
	each := func(changes []delta.FieldChange) (all []delta.FieldChange) {
		for _, c := range changes {
			all = append(all, f(c)...)
		}
		return all
	}
	mapped := History{Supplies: h.Supplies, Initial: each(h.Initial), Interval: h.Interval, Oracle: h.Oracle}
	for _, step := range h.Steps {
		switch action := step.Action.(type) {
		case Edit:
			if action.Changes = each(action.Changes); len(action.Changes) == 0 {
				continue
			}
			step.Action = action
		case CreatePeer:
			action.Changes = each(action.Changes)
			step.Action = action
		case EditUnready:
			step.Action = EditUnready{action.Loss, each(action.Changes)}
		case EditPeer:
			step.Action = EditPeer{each(action.Changes)}
		}
		mapped.Steps = append(mapped.Steps, step)
	}
	return mapped
}
