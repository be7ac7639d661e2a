package histories

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/workload"
	"github.com/vmreplay/vmreplay/sim/story/check"
)

// A unit is one piece of coverage: a branch of the operator's code, a type of write, or a type of write in
// response to a type of action.
type unit struct {
	branch                     int
	action, verb, kind, detail string
	// forNode marks a write in response to a node. Another reconciler makes it than the same write in
	// response to the user's object, with error handling of its own.
	forNode bool
}

// nodeAction names the actions by which a node comes to match a selector.
const nodeAction = "node"

// weight says how much a fault is likely to find where a unit is first reached.
func (u unit) weight() int {
	switch {
	case u.verb == "":
		return 1
	case u.action == "":
		return 40
	}
	return 10
}

// unitsOf returns the coverage of a run from one time up to another, in which the operator responds to
// the named action.
func (s *Subject) unitsOf(r *sim.Result, action string, from, until time.Duration) (all []unit) {
	steps := between(r.Trace.Steps, from, until)
	for i := range steps {
		p, changes := steps[i].Point, steps[i].Changes
		if !slices.Contains(s.Processes, p.Process) || len(changes) == 0 || changes[0].After != nil && check.Heartbeat(changes[0].Ref, changes[0].After.Content()) {
			continue
		}
		if write := (unit{verb: p.Verb, kind: p.Kind, detail: p.Detail, forNode: action == nodeAction && p.Kind == "Node"}); !slices.Contains(all, write) {
			all = append(all, write, unit{action: action, verb: p.Verb, kind: p.Kind, detail: p.Detail})
		}
	}
	if len(all) == 0 { // without a write, no fault can change the outcome
		return nil
	}
	for _, b := range r.Branches {
		if from <= b.At && b.At < until {
			all = append(all, unit{branch: b.Number})
		}
	}
	return all
}

// responseTo returns the coverage of a history's run from its last action on.
func (ls *Leads) responseTo(h workload.History, script *workload.Script, r *sim.Result) []unit {
	if len(h.Steps) == 0 {
		return ls.subject.unitsOf(r, "create", 0, r.Trace.End)
	}
	last := len(h.Steps) - 1
	action := fmt.Sprintf("%T", h.Steps[last].Action)
	switch h.Steps[last].Action.(type) {
	case workload.Edit, workload.Revert:
		action = "edit"
	case workload.JoinNode, workload.RelabelNode:
		action = nodeAction
	}
	return ls.subject.unitsOf(r, action, script.Starts[last], r.Trace.End)
}

// Searched tells the campaign about a history that is searched for faults in any case, so that no other
// is searched for the same code.
func (ls *Leads) Searched(h workload.History, r *sim.Result) {
	for _, u := range ls.responseTo(h, h.Script(&ls.subject.Target), r) {
		ls.subject.campaign.covered[u] = true
	}
}

// Leads holds the histories of a subject that deserve a search for faults.
type Leads struct {
	subject *Subject
	leads   []*lead
	guesses []*lead  // see NextGuess
	wrong   []string // see Wrong
}

// A lead is a history that reaches code which no earlier one did.
type lead struct {
	history workload.History
	// wrong lists the kinds that end up wrong without any fault.
	wrong   []string
	reached []unit
	score   int
}

// follow records a passing history as a lead if it reaches new code.
func (ls *Leads) follow(h workload.History, script *workload.Script, r *sim.Result) {
	ls.addLead(h, ls.responseTo(h, script, r))
}

// followFailing records a history that fails only in its end state as a lead, if it makes a new type of
// write. Its other objects can still be compared, so its failure need not hide those that take a fault.
func (ls *Leads) followFailing(h workload.History, script *workload.Script, r *sim.Result) {
	s := ls.subject
	if len(r.Failed()) > len(r.Violations) || Recreates(r) || len(h.Steps) == 0 {
		return
	}
	l := &lead{history: h, wrong: []string{s.Kind()}}
	for _, sym := range s.differencesOf(r.Violations...) {
		if !slices.Contains(l.wrong, sym.kind) {
			l.wrong = append(l.wrong, sym.kind)
		}
	}
	for _, u := range ls.responseTo(h, script, r) {
		// A passing history with the same code is the better lead, so this one does not mark it as covered.
		if u.verb != "" && !s.campaign.covered[u] && !slices.ContainsFunc(slices.Concat(ls.leads, ls.guesses), func(other *lead) bool { return slices.Contains(other.reached, u) }) {
			l.reached, l.score = append(l.reached, u), 1
		}
	}
	if l.score > 0 {
		ls.keep(l)
	}
}

// Wrong returns the kinds that end up wrong without any fault in the history that NextLead returned last.
// A search cannot compare them.
func (ls *Leads) Wrong() []string { return ls.wrong }

func (ls *Leads) addLead(h workload.History, units []unit) {
	l := &lead{history: h}
	for _, u := range units {
		if !ls.subject.campaign.covered[u] {
			ls.subject.campaign.covered[u] = true
			l.reached, l.score = append(l.reached, u), l.score+u.weight()
		}
	}
	if l.score > 0 && len(h.Steps)+len(h.Initial) > 0 {
		ls.keep(l)
	}
}

// maxLeadRuns bounds the runs that shrink a lead.
const maxLeadRuns = 8

// NextLead returns the history that is most worth a search for faults, of those that it has not returned
// before. The history is first shrunk as far as it still reaches new code, so that what the search finds is
// small too. from is the time before which faults add nothing. ok is false if no lead is left.
func (ls *Leads) NextLead(ctx context.Context) (h workload.History, from time.Duration, ok bool, err error) {
	return ls.nextOf(ctx, &ls.leads)
}

// takeBest removes and returns the first lead with the highest score.
func takeBest(leads *[]*lead) *lead {
	best := slices.MaxFunc(*leads, func(a, b *lead) int { return a.score - b.score })
	*leads = slices.DeleteFunc(*leads, func(l *lead) bool { return l == best })
	return best
}

// shrinks reports whether the lead's history is shrunk before its search.
func (l *lead) shrinks() bool {
	return l.wrong == nil && (len(l.history.Steps) > 1 || len(l.history.Paths()) > 1)
}

func (ls *Leads) nextOf(ctx context.Context, leads *[]*lead) (h workload.History, from time.Duration, ok bool, err error) {
	s := ls.subject
	if len(*leads) == 0 {
		return h, 0, false, nil
	}
	best := takeBest(leads)
	h, ls.wrong = best.history, best.wrong
	if best.shrinks() {
		needed := slices.MaxFunc(best.reached, func(a, b unit) int { return a.weight() - b.weight() })
		h, _, err = s.shrink(ctx, h, nil, maxLeadRuns, func(candidate workload.History, r *sim.Result) bool {
			return skipReason(r) == "" && !r.Red() && slices.Contains(ls.responseTo(candidate, candidate.Script(&s.Target), r), needed)
		})
	}
	if starts := h.Script(&s.Target).Starts; len(starts) > 0 {
		from = starts[len(starts)-1]
	}
	return h, from, err == nil, err
}
