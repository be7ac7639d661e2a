package reach

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

const (
	// maxSingles is how many fields get moves of their own. The others are only set in packs of packSize.
	maxSingles, packSize = 24, 8
	// maxTourValues is how many values of a field one history goes through.
	maxTourValues = 4
)

// fields proposes other values in the sample.
func (p *proposer) fields() {
	all := p.rated(slices.Concat(p.metadataFields(), p.subject.Fields))
	// To pass a fork, a value is usually enough. Lines that have run with no difference more often need an edit.
	forEdits := 1.0
	if p.lead.fork != nil {
		forEdits = 6*p.ofUpdates() - 3
	}
	for _, f := range relevant(all, maxSingles) {
		p.field(f, forEdits)
	}
	// A switch that is turned off, a label that pauses the operator, or the name of something that does not exist would hide the
	// effects of its whole pack.
	all = slices.DeleteFunc(all, func(f ratedField) bool {
		return f.Values[0].Value == false || f.Source == delta.FromCode || f.Source == delta.Guessed && f.relevance < strongWeight
	})
	if top := relevant(all, packSize); len(top) > 1 {
		best := top[0]
		p.pack(slices.DeleteFunc(top, func(f ratedField) bool { return f.relevance < best.relevance/2 }), best.points()+0.5, forEdits)
	}
	for pack := range slices.Chunk(all, packSize) {
		p.pack(pack, 6+pointsForClue/2*pack[0].relevance, forEdits)
	}
}

// field proposes the moves of one field. An operator that forgets to compare a field still copies it when another field causes
// an update, so a pack cannot replace these moves.
func (p *proposer) field(f ratedField, forEdits float64) {
	points, name, choices := f.points(), f.Path.String(), p.valuesOf(f)
	removal := delta.FieldChange{Path: f.Path, Remove: true}
	for i, c := range slices.Concat(choices[:1], given(&removal, f.Grow, f.Zero, f.Minimal), choices[1:]) {
		p.add(points-min(float64(i), 2), "create "+name, func() plan { return p.from.created(c) })
	}
	if f.Enumerated && len(choices) > 1 { // the condition may need any value but the one that it names
		p.add(points, "choose "+name, func() plan { return p.from.created(choices[1]) })
	}
	if none, isSelector := selectingNothing(choices[0]); isSelector {
		p.add(max(points, 9+pointsForSubject*p.Names.Containing("selector")), "select nothing", func() plan { return p.from.created(none) })
	}
	if f.Immutable {
		return
	}
	p.add(points+forEdits, "edit "+name, func() plan {
		next := p.from.created(choices[0])
		others := choices[1:min(len(choices), maxTourValues)]
		block := delta.FieldChange{Path: f.Path.OutermostAbsent(p.subject.Manifest), Remove: true}
		for _, c := range slices.Concat(others, given(f.Grow), choices[:1], given(&removal, &block), choices[:1]) {
			next = next.edited(c)
		}
		return next
	})
	p.add(points+forEdits-1, "edit "+name, func() plan { return p.from.edited(choices[0]).edited(given(f.Zero)...) })
	p.add(points-6, "delete with "+name, func() plan { return p.from.created(choices[0]).then(action.Restart{}, action.Delete{}) })
	for _, bad := range f.Bad {
		p.add(points-4, string(bad.Reason), func() plan { return p.from.created(bad.FieldChange).then(action.Revert{}) })
	}
}

// selectingNothing turns the change of a label selector into one that no object matches. Generated values always select something.
func selectingNothing(c delta.FieldChange) (_ delta.FieldChange, isSelector bool) {
	const key = "matchLabels"
	labels := map[string]any{foreignKey: "none"}
	if i := slices.IndexFunc(c.Path, func(s delta.Segment) bool { return s.Key == key }); i >= 0 {
		return delta.FieldChange{Path: c.Path[:i+1], Value: labels, With: c.With}, true
	}
	selector, _ := c.Value.(map[string]any)
	return delta.FieldChange{Path: c.Path, Value: map[string]any{key: labels}, With: c.With}, selector[key] != nil
}

func given(changes ...*delta.FieldChange) (all []delta.FieldChange) {
	for _, c := range changes {
		if c != nil {
			all = append(all, *c)
		}
	}
	return all
}

// pack proposes to set several fields at once, and also to edit and remove them at once.
func (p *proposer) pack(fields []ratedField, points, forEdits float64) {
	nth := func(n int) (all []delta.FieldChange) {
		for _, f := range fields {
			if choices := p.valuesOf(f); n < len(choices) {
				all = append(all, choices[n])
			}
		}
		slices.SortStableFunc(all, func(a, b delta.FieldChange) int { return len(a.Path) - len(b.Path) }) // a block before its fields
		return all
	}
	if forEdits < 0 {
		p.add(points, "pack", func() plan { return p.from.created(nth(0)...) })
		return
	}
	p.add(points+forEdits, "pack", func() plan {
		var removals []delta.FieldChange
		for _, f := range fields {
			if !f.Present {
				removals = append(removals, delta.FieldChange{Path: f.Path, Remove: true})
			}
		}
		return p.from.created(nth(0)...).edited(nth(1)...).edited(removals...).edited(nth(0)...)
	})
}

// otherSamples proposes the repository's other samples, whose fields are known to work together.
func (p *proposer) otherSamples() {
	for _, changes := range p.subject.others {
		points := 5 + pointsForSubject*p.ofContent(delta.ApplyShared(p.subject.Manifest, changes...), p.subject.Manifest)
		next := p.from
		next.Initial = slices.Concat(changes, next.Initial)
		p.addPlan(points, "sample", next)
		p.addPlan(points-3, "sample", p.from.then(action.Edit{Changes: changes}, action.Revert{}))
	}
}
