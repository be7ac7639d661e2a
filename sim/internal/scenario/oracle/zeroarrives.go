package oracle

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

var zeroArrivesOracle = Oracle{
	Name:      "zero-arrives",
	Holds:     "each explicit 0 reaches the child that other numbers reach",
	Fails:     "an explicit 0 is taken for a missing value:",
	Premise:   "an explicit 0 in a field of a spec whose other numbers reach a child",
	Describe:  describeDefaultedZero,
	SuitsCron: true,
	Plan:      planZeroArrival,
	Traits:    Traits{Harm: Drift, NeedsEvidence: true},
	suspects:  (*judge).defaultedZeros,
}

// defaultedZero is the change of a child's field that has another number in the place of the user's 0.
const defaultedZero state.Change = "defaulted-zero"

// markers are the numbers that show where a field lands. One alone may be in a child by chance.
var markers = [...]int64{2, 3}

// defaultedZeros returns the fields of children that follow a number in a spec, except if that number is 0.
func (j *judge) defaultedZeros() (all []state.Diff, _ run.Reason) {
	for _, m := range j.specs() {
		for _, z := range zerosOf(nil, m.final["spec"]) {
			if z.value != int64(0) || !z.isMeant(j.schemaOf(m.final)) || z.in(j.end.Content(m.ref)) != z.value {
				continue
			}
			for _, p := range j.placesOfNumber(m, z) {
				j.hasPremise = true
				if o := j.end.Objects[p.Object]; o != nil {
					if found := o.Last().Fields().Leaves[p.Field]; found != nil && fmt.Sprint(found) != "0" && isNumber(found) {
						all = append(all, breach(o, p.Field, defaultedZero, z.field(), found))
					}
				}
			}
		}
	}
	return all, ""
}

func isNumber(value any) bool {
	_, err := strconv.Atoi(fmt.Sprint(value))
	return err == nil
}

// placesOfNumber returns the fields of children that have each marker if a fresh object has that marker in the place of a zero.
func (j *judge) placesOfNumber(m *manifest, z zero) (all []ValuePlace) {
	for i, marker := range markers {
		fresh := j.referenceOf(j.history.withManifest(m, delta.Apply(m.final, delta.FieldChange{Path: z.deltaPath(), Value: marker})), false)
		landed := slices.DeleteFunc(placesIn(fresh.state), func(p ValuePlace) bool { return p.IsLine || p.Text != fmt.Sprint(marker) })
		if i == 0 {
			all = landed
		}
		all = slices.DeleteFunc(slices.Clone(all), func(p ValuePlace) bool { return fresh.broken || !slices.ContainsFunc(landed, p.IsAt) })
		if len(all) == 0 {
			return nil
		}
	}
	return all
}

func describeDefaultedZero(d state.Difference) Breach {
	return Breach{
		Mistake: fmt.Sprint(defaultedZero, " ", d.Expected),
		Title:   fmt.Sprintf("%v: 0 becomes %v in %s", d.Expected, d.Found, nameOf(d.Object)),
		Effect:  fmt.Sprintf("%s of %s follows %v, but is %v although the user wrote 0", d.Field, nameOf(d.Object), d.Expected, d.Found),
		Remedy:  "use the default only if the field is nil, or give the field the minimum 1",
		Evident: true,
		Culprit: LastAssignment,
	}
}

// maxZeroArrivals is how many numbers of one subject get a history.
const maxZeroArrivals = 6

// planZeroArrival creates the object with a 0 in each number whose value a survey has seen in a child.
func planZeroArrival(p *Pass) {
	left := maxZeroArrivals
	p.OnFieldEdit(func(f *delta.FieldChanges, _, after state.Snapshot) {
		if left == 0 || f.Zero == nil || f.Zero.Value != int64(0) || f.Embedded {
			return
		}
		if len(leaf{value: f.Values[0].Value}.landings(placesIn(after))) == 0 {
			return
		}
		left--
		p.Spawn(action.Contracts, func(t *PlanTask) {
			h := action.History{Initial: []delta.FieldChange{*f.Zero}}
			o := t.Try(h)
			if i := slices.IndexFunc(o.Found, func(d state.Difference) bool { return d.Expected == f.Path.String() }); i >= 0 {
				t.Report(BreachEvidence{Difference: o.Found[i], Run: o.Run, History: h})
			}
		})
	})
}
