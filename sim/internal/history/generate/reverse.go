package generate

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/finding/ids"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

// maxReversals is how many removals may turn out to be ignored edits of one child, before all further ones
// are taken for that without a test. Each test follows the shrinking of a history.
const maxReversals = 3

// ignoresEdits reports whether a removal fails to reach a child because the operator ignores that field
// altogether. It then does not add the field either. If the reverse edit cannot be evaluated, a known failure
// to edit the same child is the likelier explanation.
func (in *investigator) ignoresEdits(t *loop.T, h action.History, sym symptom) bool {
	s := in.subject
	known := s.campaign.mistakes[mistake{class: ids.EditIgnored, subject: s.Kind(), child: sym.kind}] != nil
	back, ok := reverse(h, s.Manifest)
	if !ok || back.Script(&s.Target).Unusable {
		return known
	}
	r := s.run(t, back)
	if slices.ContainsFunc(s.symptomsOf(r), func(other symptom) bool { return sym.like(other) && other.change != oracle.Extra }) {
		return true
	}
	return known && (skipReason(r) != "" || inputWasInvalid(r) || hasFatalFailure(r))
}

// reverse returns the history that creates the object as h leaves it, and undoes the last edit of h. ok is false
// if h has no edit.
func reverse(h action.History, sample map[string]any) (back action.History, ok bool) {
	var before, touched []delta.FieldChange
	after := h.Initial
	for _, step := range h.Steps {
		switch action := step.Action.(type) {
		case action.Edit:
			before, after, touched = after, slices.Concat(after, action.Changes), action.Changes
		case action.Revert:
			before, after, touched = after, nil, nil
		default:
			continue
		}
		ok = true
	}
	undo, earlier := slices.Clone(before), delta.Apply(sample, before...)
	for _, change := range touched {
		for _, c := range append(slices.Clone(change.With), change) {
			path := c.Path
			if i := slices.IndexFunc(path, func(s delta.Segment) bool { return s.Item }); i >= 0 {
				path = path[:i] // the items of a list move
			}
			value, present := path.Get(earlier)
			undo = append(undo, delta.FieldChange{Path: path, Value: value, Remove: !present})
		}
	}
	return action.Sequence(action.Edit{Changes: undo}).From(after...), ok
}
