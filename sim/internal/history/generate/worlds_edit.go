package generate

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

// maxWorldEdits is how many fields of the sample are edited in one world.
const maxWorldEdits = 6

// editsOf returns an edit of each field that may matter only in a world: the fields in the blocks that the world
// sets, and the fields whose values select a supply. A field that names another object needs a world of its own.
func (c *worldCorpus) editsOf(w world) (all []delta.FieldChange) {
	s := c.subject
	manifest := delta.Apply(s.Manifest, w.Initial...)
	var selecting []string
	for _, supply := range w.Supplies {
		selecting = append(selecting, jsonobj.Texts(jsonobj.Field(supply.Manifest, "metadata", "labels"))...)
	}
	for _, f := range s.LeafFields() {
		own, _ := f.Path.Get(manifest)
		effective := own
		if own == nil {
			effective = f.Default
		}
		isInBlock := slices.ContainsFunc(w.Initial, func(set delta.FieldChange) bool { return f.Path.HasPrefix(blockOf(set.Path)) })
		selects := slices.ContainsFunc(jsonobj.Texts(own), func(text string) bool { return slices.Contains(selecting, text) })
		others := slices.DeleteFunc(slices.Clone(f.Values), func(v delta.FieldChange) bool { return jsonobj.Equal(v.Value, effective) })
		if _, hasParent := f.Path.Parent().Get(manifest); !hasParent || f.Immutable || len(others) == 0 || !isInBlock && !selects {
			continue
		}
		namesObject := slices.ContainsFunc(w.Script(&s.Target).Accompanying(), func(o map[string]any) bool { return own == jsonobj.String(o, "metadata", "name") })
		if !namesObject && len(all) < maxWorldEdits && c.first("edit", f.Path) {
			all = append(all, delta.FieldChange{Path: f.Path, Value: others[len(others)-1].Value}) // neighbours in an enum tend to be alike
		}
	}
	return all
}

// blockOf returns the block of the spec that has a field, or the field itself if it is at the top of the spec.
func blockOf(field delta.Path) delta.Path { return field[:max(len(field)-1, min(len(field), 2))] }

// edit spawns the edits of a world. Each gets a history of its own, because an operator that forgets to compare one field
// still copies it when another field causes an update.
//
// The surveys have edited the same fields in the sample, unless they needed a supply. So in a world without supplies, one
// run first makes all edits, and only those that the operator does not react to get a history.
func (c *worldCorpus) edit(w world) {
	s, edits := c.subject, c.editsOf(w)
	if len(w.Supplies) > 0 {
		for _, edit := range edits {
			s.queueHistory(action.Inputs, w.Then(action.Edit{Changes: []delta.FieldChange{edit}}))
		}
		return
	}
	survey := action.History{Initial: w.Initial, Interval: s.creation.interval}
	for _, edit := range edits {
		survey = survey.Then(action.Edit{Changes: []delta.FieldChange{edit}})
	}
	if len(edits) == 0 || survey.Script(&s.Target).Unusable {
		return
	}
	s.later(action.MoreInputs, func(t *loop.T) {
		r, _ := s.attempt(t, action.MoreInputs, Shard{}, survey)
		if why := skipReason(r); why != "" && why != Rejected {
			return
		}
		s.Tally.Histories++
		_, windows := s.surveyor.windowsOf(r, survey.Script(&s.Target).Starts)
		for i, window := range windows {
			if !window.refused() && window.effect == "" {
				s.queueHistory(action.MoreInputs, w.Then(action.Edit{Changes: edits[i : i+1]}))
			}
		}
	})
}
