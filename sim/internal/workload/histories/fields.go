package histories

import (
	"context"
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/workload"
	"github.com/vmreplay/vmreplay/sim/internal/workload/values"
)

// Fields are tested in two stages. A survey changes many of them one after another in one run, and shows
// which children each edit makes the operator write. Edits with the same effect are then combined in one
// history, which the oracles evaluate. Combining other edits would hide bugs: a field that the operator
// forgets to compare is still copied whenever another field makes it update the same child.

// A probe is a walk through some values of a field, or of several fields at once. It starts and ends at
// the sample.
type probe struct {
	states [][]values.Change
	// field is set in the first probe of a single field.
	field *values.Field
	// detail is set in its further probe, and effect is then that of the first. present reports that the
	// sample has the field.
	detail, present bool
	effect          string
}

// A surveyor plans the histories that test the fields of a subject.
type surveyor struct {
	subject *Subject
	// batches hold the edits that surveys have seen and that no history has evaluated yet.
	batches []*batch
	// details are the further probes of the fields that had an effect.
	details []probe
	// effects are the effects that some edit has had, and kinds the kinds that edits made the operator create.
	effects, kinds map[string]bool
	// troubles counts the values that the operator did not accept, by error and effect.
	troubles map[string]int
	invalids int // the number of those values that got histories
	suspects int // the number of edits that seemed to leave something behind
}

const (
	// maxSingleFields is how many fields are surveyed one at a time. Further fields are surveyed in up to
	// maxGroups groups.
	maxSingleFields = 240
	maxGroups       = 60
	// maxEarlyProbes is how many probes come before the actions of the cluster, which a large schema
	// would otherwise crowd out.
	maxEarlyProbes = 80
	// maxSurveySteps bounds the edits of one survey, and editsPerRun is how many of them cost as much
	// as one history.
	maxSurveySteps = 40
	editsPerRun    = 10
)

// planFields queues the surveys of all fields.
func (v *surveyor) planFields() {
	s := v.subject
	v.effects, v.kinds, v.troubles = map[string]bool{}, map[string]bool{}, map[string]int{}
	var probes []probe
	var many, immutable []edit
	seen := map[string]int{}
	for i := range s.Fields {
		f := &s.Fields[i]
		switch {
		case f.Immutable:
			for _, c := range slices.Concat(f.Values[:min(len(f.Values), 1)], present(f.Minimal)) {
				immutable = append(immutable, edit{from: []values.Change{c}})
			}
		case i < maxSingleFields:
			for _, p := range firstProbes(f) {
				// A struct with one field and that field give the same object. The later probe is the narrower.
				key := fmt.Sprint(values.MergePatch(s.Manifest, values.Apply(s.Manifest, p.states[0]...)))
				if at, has := seen[key]; !has {
					seen[key], probes = len(probes), append(probes, p)
				} else if p.field != nil {
					probes[at] = p
				}
			}
		case len(f.Values) > 0:
			many = append(many, edit{from: f.Values[:1]})
		}
	}
	for _, group := range pack(many, len(many)/maxGroups+1) {
		probes = append(probes, probe{states: [][]values.Change{group.from}})
	}
	early := min(len(probes), maxEarlyProbes)
	v.queueSurveys(workload.Fields, probes[:early])
	v.queueSurveys(workload.MoreFields, probes[early:])
	for _, group := range pack(immutable, maxImmutableBatch) {
		v.queueCombined(workload.Environment, workload.History{Initial: group.from})
	}
}

// maxImmutableBatch is how many immutable fields one object is created with. No survey has shown which
// of their values the operator accepts.
const maxImmutableBatch = 4

// firstProbes sets a field, gives it only its required parts, and removes it.
func firstProbes(f *values.Field) (all []probe) {
	if len(f.Values) > 0 {
		all = append(all, probe{states: [][]values.Change{f.Values[:1]}, field: f})
	}
	if f.Minimal != nil {
		all = append(all, probe{states: [][]values.Change{{*f.Minimal}}})
	}
	if f.Present && !f.Required {
		all = append(all, probe{states: [][]values.Change{{{Path: f.Path, Remove: true}}}})
	}
	return all
}

// detailProbe changes a field from one value to the next, adds and removes an item, and zeroes it.
func detailProbe(f *values.Field) (p probe) {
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
		walk = append(walk, f.Values[0], values.Change{Path: f.Path, Remove: true, With: f.Values[0].With})
	}
	if len(walk) > len(start) {
		p.states = slices.Collect(slices.Chunk(walk, 1))
	}
	return p
}

func present(c *values.Change) []values.Change {
	if c == nil {
		return nil
	}
	return []values.Change{*c}
}

// queueSurveys queues as many surveys as the probes need, and then the histories for their edits.
func (v *surveyor) queueSurveys(priority workload.Priority, probes []probe) {
	if len(probes) == 0 {
		return
	}
	v.subject.later(priority, func(ctx context.Context) error {
		n, steps := 0, 0
		for ; n < len(probes) && (n == 0 || steps+len(probes[n].states)+1 <= maxSurveySteps); n++ {
			steps += len(probes[n].states) + 1
		}
		done, err := v.survey(ctx, probes[:n])
		v.queueSurveys(priority, probes[done:])
		if done == len(probes) {
			v.queueBatches(priority)
			details := v.details
			v.details = nil
			v.queueSurveys(workload.FieldDetails, details)
		}
		return err
	})
}
