package triage

import (
	"reflect"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/faults"
)

// maxWays is how many other ways to a bug its finding lists.
const maxWays = 6

// A way is what makes a failure worth listing beside the first one of its finding.
type way struct {
	check, affects string
	faulted        bool
	// effect is the type of the first fault, or nil for a delay.
	effect reflect.Type
}

func wayOf(f *faults.Finding) way {
	w := way{check: f.Cause.Check, faulted: len(f.Schedule) > 0}
	if w.faulted {
		w.effect = reflect.TypeOf(f.Schedule[0].Effect)
	}
	if f.Diagnosis != nil {
		w.affects = f.Diagnosis.Affects
	}
	return w
}

// addWay records a failure that is merged into g, if its check, its type of fault or what it affects is new. The
// finding takes the worst consequence of its failures.
func (g *Group) addWay(r *faults.Report, f *faults.Finding) {
	g.finding.Consequence = max(g.finding.Consequence, f.Consequence)
	w := wayOf(f)
	if g.ways[w] {
		return
	}
	g.ways[w] = true
	if len(g.others) >= maxWays {
		g.AddFields(w.affects)
		return
	}
	other := faults.Way{Scenario: r.Scenario, Check: w.check, Trigger: r.View(f).Trigger}
	if w.affects != "" {
		other.Fields = []string{w.affects}
	}
	g.others = append(g.others, other)
}

// AddFields records further fields that the mistake of g gets wrong.
func (g *Group) AddFields(fields ...string) {
	for _, field := range fields {
		if field == "" || slices.ContainsFunc(g.others, func(w faults.Way) bool { return slices.Contains(w.Fields, field) }) {
			continue
		}
		i := slices.IndexFunc(g.others, func(w faults.Way) bool { return w.Scenario == "" })
		if i < 0 {
			i, g.others = len(g.others), append(g.others, faults.Way{})
		}
		g.others[i].Fields = append(g.others[i].Fields, field)
	}
}
