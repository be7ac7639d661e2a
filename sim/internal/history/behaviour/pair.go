package behaviour

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
)

// A pair finds the differences of one attempt.
type pair struct {
	sides   [2]*recording
	waivers []oracle.Waiver
	// common counts the phases that follow the same actions on both sides, and isAligned reports that those are all.
	common    int
	isAligned bool
	// hasParted reports that a refusal or a failure has given the sides different inputs after the common phases.
	hasParted bool

	found Delta
	byID  map[string]*RevisionDifference
}

func newPair(runs SeededPair, own [2]names, waivers []oracle.Waiver) *pair {
	return &pair{
		sides:   [2]*recording{newRecording(runs[base], own[base]), newRecording(runs[head], own[head])},
		waivers: waivers, byID: map[string]*RevisionDifference{},
	}
}

func (p *pair) differences() Delta {
	p.align()
	p.compareOutcomes()
	p.compareObjects()
	p.compareActivities(Calls, (*recording).calls)
	p.compareActivities(Events, (*recording).events)
	p.compareRequeues()
	p.compareTimes()
	p.compareRequests()
	return p.found
}

// add records a difference at a place, unless an earlier phase has shown it as clearly.
func (p *pair) add(place string, d *RevisionDifference) {
	d.id = fmt.Sprintf("%s: %s %s", d.Aspect, d.Change, place)
	d.Key = cmp.Or(d.Key, p.sides[head].users.apply(d.id))
	d.At = cmp.Or(d.At, p.sides[head].end().at)
	if known := p.byID[d.id]; known == nil {
		p.byID[d.id], p.found = d, append(p.found, d)
	} else if known.Fragile && !d.Fragile {
		*known = *d
	}
}

// described returns a fragile difference that is not in an object. A side with the value "" lacks the subject.
func described(aspect Aspect, subject string, values [2]string) *RevisionDifference {
	d := &RevisionDifference{Aspect: aspect, Subject: subject, Fragile: true}
	d.Change, d.Expected, d.Found = oracle.Changed, values[base], values[head]
	if values[base] == "" {
		d.Change, d.Expected = oracle.Extra, nil
	} else if values[head] == "" {
		d.Change, d.Found = oracle.Missing, nil
	}
	return d
}

// align finds the common phases, and the first action that only one side refuses.
func (p *pair) align() {
	old, now := p.sides[base], p.sides[head]
	for p.common = 1; p.common < min(len(old.phases), len(now.phases)); p.common++ {
		before, name := old.action(p.common - 1)
		after, other := now.action(p.common - 1)
		if name != other {
			return
		}
		if (before.Class() == engine.ClassOK) != (after.Class() == engine.ClassOK) {
			p.hasParted = true
			p.addRefusal(name, [2]*engine.Step{before, after})
			return
		}
	}
	p.isAligned = len(old.phases) == len(now.phases)
}

func (p *pair) addRefusal(action string, steps [2]*engine.Step) {
	refuses := base
	if steps[base].Class() == engine.ClassOK {
		refuses = head
	}
	r, point := p.sides[refuses], steps[refuses].Point
	creates := slices.ContainsFunc(steps[1-refuses].Changes, func(c engine.Change) bool { return c.Before == nil })
	if !creates && r.ledger.Find(engine.ParseKey(point.Kind, point.Object), r.phases[p.common-1].end.step) == nil {
		return // the difference is that the object is missing
	}
	values := [2]string{"is accepted", "is accepted"}
	values[refuses] = "is refused: " + steps[refuses].Outcome
	d := described(Admission, "the user's "+action, values)
	d.At = steps[head].At
	p.add(fmt.Sprint(action, " ", refuses), d)
}

// isEvidence reports whether the other side had the input and the time to do what a side has done in a step.
func (p *pair) isEvidence(side, step int) bool {
	i := p.sides[side].phaseOf(step)
	return i < p.common && p.sides[1-side].phases[i].end.isIdle
}

func (p *pair) compareOutcomes() {
	others := p.sides[base].outcomes()
	for _, after := range p.sides[head].outcomes() {
		i := slices.IndexFunc(others, func(o Passing) bool { return o.Name == after.Name })
		if i < 0 || others[i].Failed == after.Failed {
			continue
		}
		d := described(cmp.Or(builtIn[after.check], Outcomes), after.Name, [2]string{others[i].describe(), after.describe()})
		if d.Fragile = false; !after.Failed {
			d.check = after.check
		}
		p.add(fmt.Sprint(after.Name, " ", after.Failed), d)
		p.hasParted = p.hasParted || !p.isAligned && after.check == "" // a spec ends at its failure
	}
}

// outcomes adds the panics that a library has recovered to the outcome of a spec, which has no built-in checks.
func (r *recording) outcomes() []Passing {
	if slices.ContainsFunc(r.Outcomes, func(o Passing) bool { return o.check == check.NoPanic }) {
		return r.Outcomes
	}
	panics := Passing{Name: "the check " + check.NoPanic, check: check.NoPanic}
	if i := slices.IndexFunc(r.Trace.Recovered, func(n engine.Note) bool { return r.From <= n.After && n.After <= r.to() }); i >= 0 {
		panics.Failed, panics.Message = true, r.Trace.Recovered[i].Text
	}
	return append(slices.Clone(r.Outcomes), panics)
}

func (o Passing) describe() string {
	if !o.Failed {
		return "passes"
	}
	line, _, _ := strings.Cut(strings.TrimSpace(o.Message), "\n")
	return strings.TrimSuffix("fails: "+line, ": ")
}

func (p *pair) isWaived(kind, field string) bool {
	return slices.ContainsFunc(p.waivers, func(w oracle.Waiver) bool { return w.Covers(kind, field) })
}

// keysOf returns the sorted keys that either side has.
func keysOf[V any](sides [2]map[string]V) []string {
	return sets.List(sets.KeySet(sides[base]).Union(sets.KeySet(sides[head])))
}
