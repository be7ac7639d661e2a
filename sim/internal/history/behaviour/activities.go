package behaviour

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
)

// An activity is something that the operator does without changing a compared object: a call, or an Event.
type activity struct {
	step            int
	subject, detail string
}

// promptTime is the time within which an activity counts as the reaction to an action, and not as the turn of a timer.
const promptTime = time.Second

// compareActivities reports what only one side does. How often a side repeats an activity depends on the number of its
// reconciles, and does not count.
func (p *pair) compareActivities(aspect Aspect, list func(*recording) []activity) {
	if aspect == Events && p.isWaived("Event", "") {
		return
	}
	lacksDetails := aspect == Calls && (p.sides[base].LacksBodies() || p.sides[head].LacksBodies())
	// all holds the activities by their plain subjects and details.
	all := [2]map[string]map[string][]activity{{}, {}}
	for side, r := range p.sides {
		for _, a := range list(r) {
			if lacksDetails {
				a.detail = ""
			}
			subject, detail := r.plain(r.aliases.apply(a.subject)), r.plain(r.aliases.apply(a.detail))
			if all[side][subject] == nil {
				all[side][subject] = map[string][]activity{}
			}
			all[side][subject][detail] = append(all[side][subject][detail], a)
		}
	}
	for _, subject := range keysOf(all) {
		var shown string
		var values, texts [2]string
		for side := range p.sides {
			for _, detail := range slices.Sorted(maps.Keys(all[side][subject])) {
				if a, isOwn := p.firstOwn(side, all[side][subject][detail], all[1-side][subject][detail]); isOwn {
					shown, values[side], texts[side] = a.subject, cmp.Or(values[side], a.detail), texts[side]+detail+"\n"
				}
			}
		}
		if shown != "" {
			d := described(aspect, shown, values)
			d.texts = texts
			p.add(subject, d)
		}
	}
}

// firstOwn returns the first of some equal activities that the other side lacks: at all, or as its reaction to the same action.
func (p *pair) firstOwn(side int, own, others []activity) (activity, bool) {
	r, other := p.sides[side], p.sides[1-side]
	for _, a := range own {
		if !p.isEvidence(side, a.step) {
			continue
		}
		if a.detail = cmp.Or(a.detail, "is sent"); len(others) == 0 {
			return a, true
		}
		i := r.phaseOf(a.step)
		if i == 0 || r.timeOf(a.step)-r.phases[i].start >= promptTime || !r.phases[i-1].end.isSettled || !other.phases[i].end.isSettled {
			continue
		}
		if !slices.ContainsFunc(others, func(b activity) bool { return other.phaseOf(b.step) == i }) {
			_, action := r.action(i - 1)
			a.detail += ", after the user's " + action
			return a, true
		}
	}
	return activity{}, false
}

// callSteps returns the steps in which the operator calls another system, or executes a command in a pod. It leaves out the
// systems of packs, which answer without a status: their state is compared as objects.
func (r *Observation) callSteps() (all []int) {
	ofPacks := map[string]bool{}
	for i := range r.to() {
		s := &r.Trace.Steps[i]
		if p := s.Point; r.isOperator(p.Process) && (p.Verb == engine.VerbCall || p.Kind == "Pod" && p.Detail == "exec" && p.Verb != engine.VerbAnswer) {
			ofPacks[p.Kind], all = ofPacks[p.Kind] || s.Outcome == engine.OutcomeOK, append(all, i)
		}
	}
	return slices.DeleteFunc(all, func(i int) bool { return i < r.From || ofPacks[r.Trace.Steps[i].Point.Kind] })
}

// LacksBodies reports whether the operator calls other systems, but the run has not recorded what it sends.
func (r *Observation) LacksBodies() bool {
	return len(r.callSteps()) > 0 && !slices.ContainsFunc(r.Trace.Steps, func(s engine.Step) bool { return s.Exchange != nil })
}

func (r *recording) calls() (all []activity) {
	for _, i := range r.callSteps() {
		s := &r.Trace.Steps[i]
		a := activity{step: i, subject: strings.TrimSpace(fmt.Sprintf("the call %s %s %s", s.Point.Detail, s.Point.Kind, s.Point.Object))}
		if x := s.Exchange; x != nil {
			a.detail = strings.TrimSpace(queryOf(x.Path) + " " + bodyOf(x.Body))
		}
		all = append(all, a)
	}
	return all
}

// queryOf returns the parameters of a path, sorted by name.
func queryOf(path string) string {
	_, query, _ := strings.Cut(path, "?")
	if values, err := url.ParseQuery(query); err == nil {
		query, _ = url.QueryUnescape(values.Encode()) // it has just been escaped
	}
	return query
}

// bodyOf sorts the keys of a body in JSON, because they follow the order of a struct's fields.
func bodyOf(body []byte) string {
	var value any
	decoder := json.NewDecoder(bytes.NewReader(body))
	if decoder.UseNumber(); json.Valid(body) && decoder.Decode(&value) == nil {
		return jsonobj.Format(value)
	}
	return strings.ToValidUTF8(string(body), "?")
}

// events reads Events of both API groups.
func (r *recording) events() (all []activity) {
	for i := r.From; i < r.to(); i++ {
		s := &r.Trace.Steps[i]
		for _, c := range s.Changes {
			if c.Ref.Kind != "Event" || c.After == nil || !r.isOperator(s.Point.Process) {
				continue
			}
			text := func(path ...string) string { return jsonobj.String(c.After.Content(), path...) }
			if kind := cmp.Or(text("involvedObject", "kind"), text("regarding", "kind")); kind != "Lease" {
				subject := fmt.Sprintf("the Event %s of %s %s", text("reason"), kind, cmp.Or(text("involvedObject", "name"), text("regarding", "name")))
				all = append(all, activity{i, subject, text("type") + ": " + cmp.Or(text("message"), text("note"))})
			}
		}
	}
	return all
}
