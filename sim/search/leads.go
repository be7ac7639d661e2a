package search

import (
	"iter"
	"slices"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/lockstep"
	"github.com/vmreplay/vmreplay/sim/story/fault"
)

// A Lead is where a fault has taken the code under test that the written order never does: to
// another sort of request, or before an object in another phase. That is mostly its handling of
// errors, which only a second fault can put to the test.
type Lead struct {
	Reached Ground
	At      fault.Moment
}

// Ground is a sort of decision, or a phase of a kind: what runs cover, whatever their objects are called.
type Ground struct{ Process, Verb, Kind, Detail string }

// ground is what steps cover, each with the first decision of the code under test from there on.
func (p *Player) ground(steps []engine.Step) iter.Seq2[Ground, *engine.Step] {
	return func(yield func(Ground, *engine.Step) bool) {
		var reached []Ground
		for i := range steps {
			s, at := &steps[i], steps[i].Point
			for _, c := range s.Changes {
				if phase := phaseOf(c.After); phase != "" {
					reached = append(reached, Ground{Kind: c.Ref.Kind, Detail: phase})
				}
			}
			if !p.under[at.Process] || at.Detail == engine.Bookmark || s.Outcome == lockstep.Refused || at.Kind == "Event" || at.Kind == "Lease" {
				continue
			}
			reached = append(reached, Ground{at.Process, at.Verb, at.Kind, at.Detail})
			if slices.ContainsFunc(reached, func(g Ground) bool { return !yield(g, s) }) {
				return
			}
			reached = reached[:0]
		}
	}
}

// leads are those of a run.
func (p *Player) leads(t *engine.Trace) (all []Lead) {
	for g, s := range p.ground(t.Steps) {
		if !p.written.ground[g] && !slices.ContainsFunc(all, func(l Lead) bool { return l.Reached == g }) {
			all = append(all, Lead{g, p.moment(s)})
		}
	}
	return all
}

// follow pairs a fault with others at those of its leads that no fault before it had.
func (s *Search) follow(first engine.Fault, leads []Lead) {
	last := first.Point
	for _, l := range leads {
		known, point := s.covered[l.Reached], l.At.Point.String()
		s.covered[l.Reached] = true
		if known || point == last || point == first.Point || s.player.isWritten(point) {
			continue
		}
		last = point
		for _, t := range l.At.Try() {
			s.followed.kept = append(s.followed.kept, pair{first, t.Fault, t.Turn})
		}
	}
}
