package generate

import (
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

// Fields are tested in two stages. A survey changes many of them one after another in one run, and shows
// which children each edit makes the operator write. Edits with the same effect are then combined in one
// history, which the oracles evaluate. Combining other edits would hide bugs: a field that the operator
// forgets to compare is still copied whenever another field makes it update the same child.
//
// If an edit for each field would cost too much, the first pass changes groups of fields instead, and splits the groups
// that the operator does not accept. The fields then get their own edits in a later pass.

// A probe is a walk through some values of a field, or of several fields at once. It starts and ends at
// the sample.
type probe struct {
	states [][]delta.FieldChange
	// field is set in the first probe of a single field.
	field *delta.FieldChanges
	// detail is set in its further probe, and effect is then that of the first. present reports that the
	// sample has the field.
	detail, present bool
	effect          string
	// members are the first probes of the fields in a group.
	members []probe
	// endsSurvey reports that the probe was part of a group after which the object did not work any more.
	endsSurvey bool
}

// A surveyor plans the histories that test the fields of a subject.
type surveyor struct {
	subject *SampleSearch
	// costly reports that the first pass changes the fields in groups.
	costly bool
	// batches hold the edits that surveys have seen and that no history has evaluated yet.
	batches []*batch
	// rejected holds the creations with the values whose edits were rejected, until the wave of surveys ends.
	rejected []action.Transition
	// alone holds the fields whose first probe has been evaluated.
	alone map[*delta.FieldChanges]bool
	// details are the further probes of the fields that had an effect.
	details []probe
	// effects are the effects that some edit has had, and kinds the kinds that edits made the operator create.
	effects, kinds map[string]bool
	optional       optionalChildren
	// troubles counts the values that the operator did not accept, by error and effect.
	troubles map[string]int
	invalids int // the number of those values that got histories
	suspects int // the number of edits that seemed to leave something behind
}

const (
	// maxSingleFields is how many fields get edits of their own. Further fields are changed only in groups.
	maxSingleFields = 240
	// breadthSteps is what the first pass over the fields of all subjects should cost, if each probe takes as many steps
	// as the creation. The number of a subject's probes in that pass is between minProbes and maxProbes.
	breadthSteps         = 24_000
	minProbes, maxProbes = 24, 120
	// cheapCreation is the length of a creation up to which a subject always gets maxProbes.
	cheapCreation = 300
)

// planFields queues the surveys of all fields.
func (v *surveyor) planFields() {
	s := v.subject
	v.effects, v.kinds, v.troubles, v.alone = map[string]bool{}, map[string]bool{}, map[string]int{}, map[*delta.FieldChanges]bool{}
	v.optional.subject = s
	singles, affordable := v.singleProbes(), maxProbes
	if s.creation.steps > cheapCreation {
		affordable = max(breadthSteps/len(s.campaign.Subjects)/s.creation.steps, minProbes)
	}
	if len(singles) <= affordable && len(s.Fields) <= maxSingleFields {
		v.start(action.Fields, singles)
		v.queueImmutable(action.Environment)
		return
	}
	v.costly = true
	s.later(action.Fields, func(t *loop.T) {
		v.pass(t, action.Fields, v.groupProbes(affordable))
		v.start(action.MoreFields, slices.DeleteFunc(singles, func(p probe) bool { return v.alone[p.field] }))
	})
	v.queueImmutable(action.Fields)
}

// singleProbes returns the first probes of the mutable fields that get edits of their own.
func (v *surveyor) singleProbes() (probes []probe) {
	s, seen := v.subject, map[string]int{}
	for i := range s.Fields[:min(len(s.Fields), maxSingleFields)] {
		if s.Fields[i].Immutable {
			continue
		}
		for _, p := range firstProbes(&s.Fields[i]) {
			// A struct with one field and that field give the same object. The later probe is the narrower.
			key := fmt.Sprint(delta.MergePatch(s.Manifest, delta.Apply(s.Manifest, p.states[0]...)))
			if at, has := seen[key]; !has {
				seen[key], probes = len(probes), append(probes, p)
			} else if p.field != nil {
				probes[at] = p
			}
		}
	}
	return probes
}

// queueImmutable queues the creations that set the immutable fields.
func (v *surveyor) queueImmutable(priority action.Priority) {
	var edits []action.Transition
	for _, f := range v.subject.Fields {
		if f.Immutable {
			for _, c := range slices.Concat(f.Values[:min(len(f.Values), 1)], present(f.Minimal)) {
				edits = append(edits, action.Transition{From: []delta.FieldChange{c}})
			}
		}
	}
	v.queueCreations(priority, edits, max(maxImmutableBatch, len(edits)/minProbes))
}

// queueCreations queues creations that combine the first states of up to size edits each.
func (v *surveyor) queueCreations(priority action.Priority, edits []action.Transition, size int) {
	for _, group := range action.Pack(edits, size) {
		v.queueCombined(priority, action.History{Initial: group.From})
	}
}

// createInstead arranges for a creation with the values of a rejected edit, because a webhook may keep the fields immutable.
func (v *surveyor) createInstead(changes []delta.FieldChange) {
	// A required field of a block comes with every other field of that block, and needs no creation of its own.
	hasField := func(e action.Transition) bool {
		return slices.ContainsFunc(e.From[0].With, func(with delta.FieldChange) bool { return changes[0].Path.HasPrefix(with.Path) })
	}
	switch {
	case !v.costly || len(changes) == 0:
		v.subject.queueHistory(action.Rare, action.History{Initial: changes})
	case !slices.ContainsFunc(v.rejected, hasField):
		v.rejected = append(v.rejected, action.Transition{From: changes})
	}
}

// maxImmutableBatch is how many immutable fields one object is created with. No survey has shown which
// of their values the operator accepts.
const maxImmutableBatch = 4

// firstProbes sets a field, gives it only its required parts, and removes it.
func firstProbes(f *delta.FieldChanges) (all []probe) {
	if len(f.Values) > 0 {
		all = append(all, probe{states: [][]delta.FieldChange{f.Values[:1]}, field: f})
	}
	if f.Minimal != nil {
		all = append(all, probe{states: [][]delta.FieldChange{{*f.Minimal}}})
	}
	if f.Present && !f.Required {
		all = append(all, probe{states: [][]delta.FieldChange{{{Path: f.Path, Remove: true}}}})
	}
	return all
}

// detailProbe changes a field from one value to the next, adds and removes an item, and zeroes it.
func detailProbe(f *delta.FieldChanges) (p probe) {
	p.detail, p.present = true, f.Present
	start := f.Values[:1]
	if f.Present {
		start = nil
	}
	walk := slices.Concat(start, present(f.Grow))
	if f.Grow != nil {
		walk = append(walk, start...)
	}
	walk = slices.Concat(walk, present(f.Shrink), f.Values[1:], present(f.Zero))
	if !f.Present && !f.Required && len(f.Values[0].With) > 0 { // remove the field, but not what enables it
		walk = append(walk, f.Values[0], delta.FieldChange{Path: f.Path, Remove: true, With: f.Values[0].With})
	}
	if len(walk) > len(start) {
		p.states = slices.Collect(slices.Chunk(walk, 1))
	}
	return p
}

func present(c *delta.FieldChange) []delta.FieldChange {
	if c == nil {
		return nil
	}
	return []delta.FieldChange{*c}
}
