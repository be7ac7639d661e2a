package finding

import (
	"reflect"
	"slices"
)

// maxWays is how many other ways to a bug its finding lists.
const maxWays = 6

// A Group is one finding with all the failures that were merged into it.
type Group struct {
	// Shown is the failure whose evidence the finding shows.
	Shown Finding

	// scenario and path identify the report of Shown, and way is how Shown leads to the bug.
	scenario, path string
	way            way
	members        []member
	// others are the other ways that the finding lists, and seen holds all ways, whether listed or not.
	others []listedWay
	seen   map[way]bool
}

// A member is a failure as a baseline entry names it.
type member struct{ id, scenario string }

// A way is what makes a failure worth listing beside the one that its finding shows.
type way struct {
	// cause is the ID of the failure's cause, if that alone distinguishes the ways.
	cause          string
	check, affects string
	faulted        bool
	// effect is the type of the first fault, or nil for a delay.
	effect reflect.Type
}

type listedWay struct {
	Variant
	key way
}

// wayOf distinguishes failures by their check, their type of fault and what they affect.
func wayOf(f *Finding) way {
	w := way{check: f.Cause.Check, faulted: len(f.Schedule) > 0}
	if w.faulted {
		w.effect = reflect.TypeOf(f.Schedule[0].Effect)
	}
	if f.Diagnosis != nil {
		w.affects = f.Diagnosis.Affects
	}
	return w
}

// IsIn reports whether the failure that the finding shows is one of the scenario of r.
func (g *Group) IsIn(r *Report) bool { return g.scenario == r.Scenario && g.path == r.Path }

// Merged returns the finding with its other ways, and with the IDs of all its failures.
func (g *Group) Merged() Finding {
	f := g.Shown
	f.Also, f.FormerIDs = nil, nil
	for _, other := range g.others {
		f.Also = append(f.Also, other.Variant)
	}
	for _, m := range g.members {
		if m.id != f.ID {
			f.FormerIDs = union(f.FormerIDs, []string{m.id})
		}
	}
	return f
}

// merge adds a further failure, which leads to the bug by way w. A doubtful failure adds nothing to a finding without doubt.
//
// A finding takes the worst consequence of its failures. If it was announced with a milder one, it also takes the
// evidence of the worse failure, because the evidence that the user has read does not show that consequence.
func (g *Group) merge(r *Report, f *Finding, w way) SetUpdate {
	switch undoubted, wasUndoubted := f.Doubt == "", g.Shown.Doubt == ""; {
	case undoubted && !wasUndoubted:
		g.others, g.seen = nil, nil
		g.show(r, f, w)
		return DoubtSettled
	case undoubted && g.Shown.Account.Number > 0 && f.Graded() > g.Shown.Graded():
		g.others = slices.DeleteFunc(g.others, func(other listedWay) bool { return other.key == w })
		if w != g.way {
			g.list(g.scenario, &g.Shown, g.way)
		}
		g.show(r, f, w)
		return Worse
	case undoubted == wasUndoubted:
		g.Shown.Consequence = max(g.Shown.Consequence, f.Consequence)
		g.Shown.lacksInput = g.Shown.lacksInput || f.lacksInput
		if !g.seen[w] {
			g.seen[w] = true
			g.list(r.Scenario, f, w)
		}
	}
	return Repeated
}

// show makes f the failure that the finding shows. The finding keeps its ID, its number and its baseline entry.
func (g *Group) show(r *Report, f *Finding, w way) {
	f.Rename(g.Shown.ID)
	f.Account.Number, f.Known, f.guarded = g.Shown.Account.Number, g.Shown.Known, g.Shown.guarded
	if g.seen == nil {
		g.seen = map[way]bool{}
	}
	g.Shown, g.scenario, g.path, g.way, g.seen[w] = *f, r.Scenario, r.Path, w, true
}

// list adds a failure of a scenario to the other ways. If there are too many, it adds only what the failure affects.
func (g *Group) list(scenario string, f *Finding, w way) {
	if len(g.others) >= maxWays {
		g.AddFields(w.affects)
		return
	}
	other := Variant{Scenario: scenario, Check: f.Cause.Check, Trigger: f.trigger()}
	if w.affects != "" {
		other.Fields = []string{w.affects}
	}
	g.others = append(g.others, listedWay{other, w})
}

// AddFields records further fields that the mistake of g gets wrong.
func (g *Group) AddFields(fields ...string) {
	for _, field := range fields {
		if field == "" || slices.ContainsFunc(g.others, func(w listedWay) bool { return slices.Contains(w.Fields, field) }) {
			continue
		}
		i := slices.IndexFunc(g.others, func(w listedWay) bool { return w.Scenario == "" })
		if i < 0 {
			i, g.others = len(g.others), append(g.others, listedWay{})
		}
		g.others[i].Fields = append(g.others[i].Fields, field)
	}
}
