package search

import (
	"iter"
	"slices"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/lockstep"
	"github.com/vmreplay/vmreplay/sim/story/fault"
)

// A Lead is where a fault has taken the code under test that the written order never does: to
// another sort of request, before an object in another phase, or into another branch. That is mostly
// its handling of errors, which only a second fault can put to the test.
type Lead struct {
	Reached []Ground
	At      fault.Moment
}

// Ground is a sort of decision, a phase of a kind, or a branch of the code: what runs cover, whatever
// their objects are called.
type Ground struct {
	Process, Verb, Kind, Detail string `json:",omitempty"`
	Branch                      int    `json:",omitempty"`
}

// ground is what a run covers, each with the first decision of the code under test from there on.
func (p *Player) ground(r *sim.Result) iter.Seq2[Ground, *engine.Step] {
	return func(yield func(Ground, *engine.Step) bool) {
		var reached []Ground
		branches := r.Branches
		for i := range r.Trace.Steps {
			s := &r.Trace.Steps[i]
			for _, c := range s.Changes {
				if phase := phaseOf(c.After); phase != "" {
					reached = append(reached, Ground{Kind: c.Ref.Kind, Detail: phase})
				}
			}
			if !p.tells(s) {
				continue
			}
			at := s.Point
			for ; at.Verb != engine.VerbDeliver && len(branches) > 0 && branches[0].At <= s.Raised; branches = branches[1:] {
				reached = append(reached, Ground{Branch: branches[0].Number}) // it leads to what the code asks for next
			}
			for _, g := range append(reached, Ground{Process: at.Process, Verb: at.Verb, Kind: at.Kind, Detail: at.Detail}) {
				if !yield(g, s) {
					return
				}
			}
			reached = reached[:0]
		}
	}
}

// warm plays a schedule, and once more if the code takes a branch that it may take only the first
// time, as to fill a cache: what a run covers must not depend on which runs its player made before.
func (p *Player) warm(s fault.Schedule) *sim.Result {
	r := p.run(s)
	if !r.Shared || len(s) > 0 && r.Red() || !slices.ContainsFunc(r.Branches, func(b lockstep.Branch) bool { return !p.usual[b.Number] }) {
		return r
	}
	r = p.run(s)
	for _, b := range r.Branches {
		p.usual[b.Number] = true
	}
	return r
}

// tells says that a step is one of the code under test, and about its work.
func (p *Player) tells(s *engine.Step) bool {
	at := s.Point
	return p.under[at.Process] && at.Detail != engine.Bookmark && s.Outcome != lockstep.Refused && at.Kind != "Event" && at.Kind != "Lease"
}

// leads are those of a run.
func (p *Player) leads(r *sim.Result) (all []Lead) {
	met := map[Ground]bool{}
	var last *engine.Step
	for g, s := range p.ground(r) {
		if p.written.ground[g] || met[g] {
			continue
		}
		if s != last {
			all = append(all, Lead{At: p.moment(s)})
		}
		met[g], last = true, s
		all[len(all)-1].Reached = append(all[len(all)-1].Reached, g)
	}
	return all
}

// follow pairs a fault with others at those of its leads that no fault before it had.
func (s *Search) follow(first engine.Fault, leads []Lead) {
	for _, l := range leads {
		before := len(s.covered)
		for _, g := range l.Reached {
			s.covered[g] = true
		}
		if point := l.At.Point.String(); len(s.covered) == before || point == first.Point || s.player.isWritten(point) {
			continue
		}
		for _, t := range l.At.Try() {
			s.followed.kept = append(s.followed.kept, pair{first, t.Fault, t.Turn})
		}
	}
}
